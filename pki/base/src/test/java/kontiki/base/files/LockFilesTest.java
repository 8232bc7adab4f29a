package kontiki.base.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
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
  void waitsForAnotherProcessOnlyUntilTheTimeout(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("lock");
    String java = ProcessHandle.current().info().command().orElseThrow();
    String classes = System.getProperty("java.class.path");
    Process holder =
        new ProcessBuilder(java, "-cp", classes, Holder.class.getName(), file.toString()).start();
    try {
      assertThat(holder.inputReader().readLine()).isEqualTo("locked");
      assertThatThrownBy(() -> LockFiles.lock(file, Duration.ofMillis(50)))
          .hasMessageStartingWith("another process has held the lock on " + file);
      holder.getOutputStream().close();
      try (FileChannel channel = LockFiles.lock(file)) {
        assertThatThrownBy(channel::tryLock).isInstanceOf(OverlappingFileLockException.class);
      }
    } finally {
      holder.destroyForcibly();
    }
  }

  /** Holds a lock until its standard input is closed. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      try (FileChannel _ = LockFiles.lock(Path.of(arguments[0]))) {
        System.out.println("locked");
        System.in.transferTo(OutputStream.nullOutputStream());
      }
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
