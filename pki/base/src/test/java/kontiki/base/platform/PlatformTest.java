package kontiki.base.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The contract of every platform. {@code tests/tools/platforms/clients} also runs it under Wine.
 */
class PlatformTest {
  private final FileOperations files = Platform.files();

  @TempDir Path directory;

  @Test
  void createsPrivateFilesAndDirectories() throws IOException {
    Path parent = directory.resolve("a".repeat(150));
    Path child = parent.resolve("b".repeat(150));
    files.createPrivateDirectories(child);
    files.createPrivateDirectories(child);
    files.createNew(child.resolve("key"), FileOperations.PRIVATE_FILE).close();
    files.openPrivate(directory.resolve("lock")).close();

    for (Path path : List.of(parent, child, child.resolve("key"), directory.resolve("lock"))) {
      files.sync(path);
      assertThat(files.permissions(path))
          .as("%s", path)
          .isSubsetOf(FileOperations.PRIVATE_DIRECTORY);
    }
  }

  @Test
  void keepsAndRestrictsAnExistingFile() throws IOException {
    Path file = Files.writeString(directory.resolve("key"), "text");

    assertThatThrownBy(() -> files.createNew(file, FileOperations.PRIVATE_FILE))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> files.createPrivateDirectories(file))
        .isInstanceOf(FileAlreadyExistsException.class);
    files.openPrivate(file).close();
    files.setPermissions(file, FileOperations.PRIVATE_FILE);

    assertThat(file).hasContent("text");
    assertThat(files.permissions(file)).isEqualTo(FileOperations.PRIVATE_FILE);
  }

  @Test
  void reportsAMissingDirectory() {
    Path file = directory.resolve("missing/key");
    assertThatThrownBy(() -> files.openPrivate(file)).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> files.sync(file.getParent())).isInstanceOf(NoSuchFileException.class);
  }

  @ParameterizedTest
  @CsvSource({
    "D:P(A;;FA;;;S-1-5-21-7)(A;;FA;;;SY), true",
    "D:AI(D;;FA;;;WD)(A;ID;FA;;;BA)(A;ID;FA;;;S-1-5-21-7), true",
    "D:AI(A;;FA;;;S-1-5-21-7)(A;ID;0x1200a9;;;BU), false",
    "D:P(A;;FR;;;S-1-5-21-77), false",
    "D:NO_ACCESS_CONTROL, false"
  })
  void findsOtherUsersInAnAcl(String sddl, boolean isPrivate) {
    assertThat(SecurityDescriptors.isPrivateTo("S-1-5-21-7", sddl)).isEqualTo(isPrivate);
  }

  @Test
  void onlyWindowsPrefersTheHomeThatHasAKubeconfig() throws IOException {
    Path home = directory.resolve("home");
    var environment = Map.of("HOME", home.toString(), "USERPROFILE", directory.toString());
    assertThat(Platform.WINDOWS.defaultKubeconfig(environment)).startsWithRaw(home);

    Path file =
        Files.createFile(Files.createDirectory(directory.resolve(".kube")).resolve("config"));
    assertThat(Platform.WINDOWS.defaultKubeconfig(environment)).isEqualTo(file);
    assertThat(Platform.MACOS.defaultKubeconfig(environment)).startsWithRaw(home);
  }
}
