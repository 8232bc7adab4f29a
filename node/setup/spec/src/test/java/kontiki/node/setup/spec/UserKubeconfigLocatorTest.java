package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class UserKubeconfigLocatorTest {
  @TempDir private Path directory;

  /** Each ancestor is given as its variables, separated by spaces. */
  private UserKubeconfigLocator locator(Map<String, String> environment, String... ancestors)
      throws IOException {
    Path getent = directory.resolve("getent");
    Files.writeString(getent, "#!/bin/sh\necho \"$2:*:5000:5000::/net/$1/$2:/bin/sh\"\n");
    Files.setPosixFilePermissions(getent, PosixFilePermissions.fromString("rwx------"));
    List<Path> processes = new ArrayList<>();
    for (String variables : ancestors) {
      Path process = Files.createTempDirectory(directory, "process");
      Files.writeString(process.resolve("environ"), variables.replace(' ', '\0'));
      Files.createSymbolicLink(process.resolve("cwd"), directory);
      processes.add(process);
    }
    return new UserKubeconfigLocator(environment, processes, getent.toString());
  }

  @Test
  void findsTheSudoUserInAnyUserDatabase() throws IOException {
    assertThat(locator(Map.of("SUDO_USER", "ada")).firstFile())
        .isEqualTo(Path.of("/net/passwd/ada/.kube/config"));
  }

  @Test
  void prefersItsOwnVariable() throws IOException {
    var environment = Map.of("KUBECONFIG", ":/a:/b", "SUDO_USER", "ada");
    assertThat(locator(environment, "KUBECONFIG=/c").firstFile()).isEqualTo(Path.of("/a"));
  }

  @Test
  void readsTheVariableThatSudoHasHidden() throws IOException {
    String owner = Files.getOwner(directory).getName();
    var locator = locator(Map.of("SUDO_USER", owner), "SUDO_USER=" + owner, "A=b KUBECONFIG=a:/b");
    assertThat(locator.files()).containsExactly(directory.resolve("a"), Path.of("/b"));
    assertThat(locator.firstFile()).isEqualTo(directory.resolve("a"));
  }

  @Test
  void ignoresAVariableThatTheCallerHasUnset() throws IOException {
    assertThat(locator(Map.of("SUDO_USER", "ada"), "A=b", "KUBECONFIG=/a").firstFile())
        .isEqualTo(Path.of("/net/passwd/ada/.kube/config"));
  }

  @Test
  void refusesAHiddenFileOfAnotherUser() throws IOException {
    String other = "not-" + Files.getOwner(directory).getName();
    var locator = locator(Map.of("SUDO_USER", other), "KUBECONFIG=config");
    assertThatThrownBy(locator::firstFile).hasMessageContaining("does not belong to " + other);
  }

  @Test
  void findsTheFileOfARootShell() throws IOException {
    Path file = Files.createDirectory(directory.resolve(".kube")).resolve("config");
    var environment = Map.of("SUDO_USER", "ada", "HOME", directory.toString());
    assertThat(locator(environment, "SUDO_USER=ada", "A=b").fileOfRootShell()).isEmpty();
    Files.createFile(file);
    assertThat(locator(environment, "SUDO_USER=ada", "A=b").fileOfRootShell()).contains(file);
    assertThat(locator(environment, "A=b").fileOfRootShell()).isEmpty();
  }
}
