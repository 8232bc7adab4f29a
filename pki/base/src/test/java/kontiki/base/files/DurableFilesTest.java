package kontiki.base.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  private static final byte[] CONTENT = {1, 2, 3};

  @TempDir Path directory;

  @Test
  void permissionsIgnoreTheUmaskAndTheOldFile() throws IOException {
    Path file = directory.resolve("file");
    var everyone = PosixFilePermissions.fromString("rw-rw-rw-");

    DurableFiles.write(file, new byte[9], everyone);
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(everyone);

    DurableFiles.writeShared(file, CONTENT, DurableFiles.OWNER_ONLY);
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(DurableFiles.OWNER_ONLY);
    assertThat(file).hasBinaryContent(CONTENT);
  }

  @Test
  void leftoverTemporaryFileIsReplacedAndNotFollowed() throws IOException {
    Path file = directory.resolve("file");
    Path other = Files.writeString(directory.resolve("other"), "unchanged");
    Files.createSymbolicLink(DurableFiles.temporary(file), other);

    DurableFiles.write(file, CONTENT);

    assertThat(file).hasBinaryContent(CONTENT);
    assertThat(other).hasContent("unchanged");
  }

  @Test
  void failedWriteLeavesNoTemporaryFile() throws IOException {
    Path occupied = Files.createDirectory(directory.resolve("occupied"));

    assertThatIOException().isThrownBy(() -> DurableFiles.writeShared(occupied, CONTENT, null));

    assertThat(directory.toFile().list()).containsExactly("occupied");
  }
}
