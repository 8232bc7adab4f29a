package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.proxy.ProxyMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a cluster spec survives being saved and being moved to another host. */
class ClusterSpecTest {
  @TempDir Path directory;

  @Test
  void movedClusterKeepsItsSettings() throws IOException {
    ClusterSpec before =
        new ClusterSpec(
                "id",
                "old",
                directory,
                3,
                2,
                ProcessMode.SEPARATE,
                Optional.of(directory.resolve("config")))
            .withGateway()
            .withProxyMode(ProxyMode.USERSPACE);
    ClusterSpec moved = before.movedTo("new", directory.resolve("there"), before.network());
    assertThat(moved)
        .usingRecursiveComparison()
        .ignoringFields("machineId", "dataDirectory", "kubeconfig")
        .isEqualTo(before);
    assertThat(moved.machineId()).isEqualTo("new");
    assertThat(moved.kubeconfig()).isEmpty();
    moved.write(directory.resolve("cluster.json"));
    assertThat(ClusterSpec.read(directory.resolve("cluster.json"))).contains(moved);
  }
}
