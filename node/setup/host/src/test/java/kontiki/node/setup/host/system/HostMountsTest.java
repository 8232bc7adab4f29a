package kontiki.node.setup.host.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostMountsTest {
  @Test
  void findsMountBehindSymbolicLink(@TempDir Path directory) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/proc"));
    assertThat(HostMounts.below(link)).contains("/proc");
    assertThat(HostMounts.isMountPoint(link)).isTrue();
    assertThat(HostMounts.below(directory)).isEmpty();
  }

  @Test
  void checksPropagationOfRootMountOnly() {
    String root = "21 1 254:0 / / rw %s- ext4 /dev/vda rw";
    String other = "22 21 0:5 / /run rw shared:2 - tmpfs run rw";
    assertThat(HostMounts.isRootPropagating(List.of(root.formatted(""), other))).isFalse();
    assertThat(HostMounts.isRootPropagating(List.of(root.formatted("shared:1 "), other))).isTrue();
    assertThat(HostMounts.isRootPropagating(List.of(root.formatted("master:1 ")))).isTrue();
  }
}
