package kontiki.pki.ca.internal.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockFilesTest {
  private static String modeWhileLocked(Path file) throws IOException {
    try (FileChannel channel = LockFiles.open(file)) {
      assertThat(channel.tryLock()).isNotNull();
      return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
  }

  @Test
  void onlyOwnerCanOpenNewFile(@TempDir Path directory) throws IOException {
    assertThat(modeWhileLocked(directory.resolve("lock"))).isEqualTo("rw-------");
  }

  @ParameterizedTest
  @CsvSource({"rw-r--r--,rw-------", "rw-r-----,rw-------", "rw-rw----,rw-rw----"})
  void restrictsExistingFileUnlessGroupSharesIt(
      String before, String after, @TempDir Path directory) throws IOException {
    Path file = Files.createFile(directory.resolve("lock"));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(before));
    assertThat(modeWhileLocked(file)).isEqualTo(after);
  }
}
