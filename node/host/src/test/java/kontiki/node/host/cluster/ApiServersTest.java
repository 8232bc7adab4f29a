package kontiki.node.host.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiServersTest {
  private static final List<String> THREE =
      List.of("10.0.0.3:6443", "10.0.0.1:6443", "10.0.0.2:6443");

  @TempDir private Path folder;

  private ClusterSpec machine(String node, int members, String server) {
    return new ClusterSpec(
        "id",
        "m",
        folder,
        members,
        1,
        Processes.SHARED,
        Optional.empty(),
        new Site(
            node, "10.0.0.2", server, List.of(), "10.244.0.0/16", "10.96.0.0/16", "cluster.local"));
  }

  @Test
  void aControlPlaneAsksItsOwnFirst() throws IOException {
    ClusterSpec spec = machine("n", 1, "10.0.0.2:6443");
    assertThat(ApiServers.read(spec)).containsExactly("10.0.0.2:6443");
    assertThat(ApiServers.write(spec.layout(), THREE)).isTrue();
    assertThat(ApiServers.write(spec.layout(), THREE.reversed())).as("no news").isFalse();
    assertThat(ApiServers.read(spec))
        .containsExactly("10.0.0.2:6443", "10.0.0.1:6443", "10.0.0.3:6443");
    assertThat(CertificateNames.plan(spec).allApiServerSans())
        .contains("10.0.0.1", "10.0.0.2", "10.0.0.3");
  }

  @Test
  void nodesSpreadOverAllServers() throws IOException {
    Set<String> first = new HashSet<>();
    for (int node = 0; node < 50; node++) {
      ClusterSpec spec = machine("node-" + node, 0, "10.0.0.1:6443");
      boolean unused = ApiServers.write(spec.layout(), THREE);
      List<String> servers = ApiServers.read(spec);
      assertThat(servers).containsExactlyInAnyOrderElementsOf(THREE);
      first.add(servers.getFirst());
    }
    assertThat(first).hasSize(3);
  }

  /** A load balancer is not among the endpoints that API servers publish. */
  @Test
  void theWayByWhichANodeJoinedStaysTheLastResort() throws IOException {
    ClusterSpec spec = machine("n", 0, "k8s.example.org:443");
    boolean unused = ApiServers.write(spec.layout(), THREE);
    assertThat(ApiServers.read(spec)).hasSize(4).endsWith("k8s.example.org:443");
  }
}
