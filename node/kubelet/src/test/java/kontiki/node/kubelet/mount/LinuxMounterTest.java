package kontiki.node.kubelet.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinuxMounterTest {
  @TempDir Path directory;

  /** The kernel's mount table lists resolved paths. */
  @Test
  void findsAndUnmountsMountBehindSymlink() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    LinuxMounter mounts = new LinuxMounter();
    Path data = Files.createDirectory(directory.resolve("data"));
    Files.writeString(data.resolve("file"), "kept");
    Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), elsewhere);
    Path place = Files.createDirectory(link.resolve("place"));
    mounts.bind(data, place);
    try {
      assertThat(mounts.isMounted(place)).isTrue();
      mounts.unmountBelow(link);
      assertThat(mounts.isMounted(place)).isFalse();
      assertThat(place).isEmptyDirectory();
      assertThat(data.resolve("file")).hasContent("kept");
    } finally {
      mounts.unmountBelow(elsewhere.toRealPath());
    }
  }

  /** An option that no kernel knows stands for a kernel that lacks noswap. */
  @Test
  void secretsAreInRamfsIfTmpfsCouldSwap() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    LinuxMounter mounts = new LinuxMounter(directory, "unknown");
    Path swaps = Files.createDirectory(directory.resolve("proc")).resolve("swaps");
    Path withoutSwap = Files.createDirectory(directory.resolve("without"));
    Path withSwap = Files.createDirectory(directory.resolve("with"));
    try {
      Files.writeString(swaps, "Filename Type Size Used Priority\n");
      mounts.mountForSecrets(withoutSwap);
      Files.writeString(swaps, "Filename Type Size Used Priority\n/swap file 1024 0 -2\n");
      assertThat(mounts.mountForSecrets(withSwap)).isTrue();
      assertThat(mounts.mountForSecrets(withSwap)).isFalse();
      assertThat(Files.getFileStore(withoutSwap).type()).isEqualTo("tmpfs");
      assertThat(Files.getFileStore(withSwap).type()).isEqualTo("ramfs");
    } finally {
      mounts.unmountBelow(directory);
    }
  }

  /** A missing kernel client, mount helper or server each has its own message. */
  @Test
  void explainsNfsMountFailure() throws IOException {
    assumeTrue("root".equals(System.getProperty("user.name")), "only root can mount");
    LinuxMounter mounts = new LinuxMounter();
    assertThatThrownBy(() -> mounts.mountNfs("127.0.0.1:/nothing", directory, List.of("port=1")))
        .isInstanceOf(IOException.class)
        .message()
        .containsAnyOf(
            "kernel does not support \"nfs\" volumes",
            "this node has no mount.nfs",
            "cannot mount 127.0.0.1:/nothing: mount.nfs");
    assertThat(mounts.isMounted(directory)).isFalse();
  }
}
