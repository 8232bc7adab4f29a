package kontiki.node.host.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountsTest {
  @Test
  void aMountBehindASymbolicLinkIsFound(@TempDir Path directory) throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/proc"));
    assertThat(Mounts.below(link)).contains("/proc");
    assertThat(Mounts.isMountPoint(link)).isTrue();
    assertThat(Mounts.below(directory)).isEmpty();
  }

  @Test
  void onlyTheRootSaysWhetherItPropagates() {
    String root = "21 1 254:0 / / rw %s- ext4 /dev/vda rw";
    String other = "22 21 0:5 / /run rw shared:2 - tmpfs run rw";
    assertThat(Mounts.rootPropagates(List.of(root.formatted(""), other))).isFalse();
    assertThat(Mounts.rootPropagates(List.of(root.formatted("shared:1 "), other))).isTrue();
    assertThat(Mounts.rootPropagates(List.of(root.formatted("master:1 ")))).isTrue();
  }
}
