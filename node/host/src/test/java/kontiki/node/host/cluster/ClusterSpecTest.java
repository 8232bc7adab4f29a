package kontiki.node.host.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.proxy.ProxyMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster spec survives being saved and being moved to another host. */
class ClusterSpecTest {
  @TempDir Path folder;

  @Test
  void aClusterThatMovesKeepsWhatItWasToldToBe() throws IOException {
    ClusterSpec before =
        new ClusterSpec(
                "id",
                "old",
                folder,
                3,
                2,
                Processes.SEPARATE,
                Optional.of(folder.resolve("config")))
            .withGateway()
            .withProxyMode(ProxyMode.USERSPACE);
    ClusterSpec moved = before.movedTo("new", folder.resolve("there"), before.site());
    assertThat(moved)
        .usingRecursiveComparison()
        .ignoringFields("machine", "dataDirectory", "kubeconfig")
        .isEqualTo(before);
    assertThat(moved.machine()).isEqualTo("new");
    assertThat(moved.kubeconfig()).isEmpty();
    moved.write(folder.resolve("cluster.json"));
    assertThat(ClusterSpec.read(folder.resolve("cluster.json"))).contains(moved);
  }
}
