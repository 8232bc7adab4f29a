package kontiki.node.setup.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedApiServerAddressesTest {
  private static final List<String> THREE =
      List.of("10.0.0.3:6443", "10.0.0.1:6443", "10.0.0.2:6443");

  @TempDir private Path directory;

  private ClusterSpec machine(String node, int members, String server) {
    return new ClusterSpec(
        "id",
        "m",
        directory,
        members,
        1,
        ProcessMode.SHARED,
        Optional.empty(),
        new NetworkSpec(
            node, "10.0.0.2", server, List.of(), "10.244.0.0/16", "10.96.0.0/16", "cluster.local"),
        ExternalTrafficSettings.NONE);
  }

  @Test
  void controlPlanePrefersLocalServer() throws IOException {
    ClusterSpec spec = machine("n", 1, "10.0.0.2:6443");
    assertThat(SavedApiServerAddresses.read(spec)).containsExactly("10.0.0.2:6443");
    assertThat(SavedApiServerAddresses.write(spec.layout(), THREE)).isTrue();
    assertThat(SavedApiServerAddresses.write(spec.layout(), THREE.reversed()))
        .as("the list is unchanged")
        .isFalse();
    assertThat(SavedApiServerAddresses.read(spec))
        .containsExactly("10.0.0.2:6443", "10.0.0.1:6443", "10.0.0.3:6443");
    assertThat(CertificatePlanner.plan(spec).allApiServerSans())
        .contains("10.0.0.1", "10.0.0.2", "10.0.0.3");
  }

  @Test
  void nodesSpreadOverAllServers() throws IOException {
    Set<String> first = new HashSet<>();
    for (int node = 0; node < 50; node++) {
      ClusterSpec spec = machine("node-" + node, 0, "10.0.0.1:6443");
      var _ = SavedApiServerAddresses.write(spec.layout(), THREE);
      List<String> servers = SavedApiServerAddresses.read(spec);
      assertThat(servers).containsExactlyInAnyOrderElementsOf(THREE);
      first.add(servers.getFirst());
    }
    assertThat(first).hasSize(3);
  }

  /** A load balancer is not among the endpoints that API servers publish. */
  @Test
  void keepsJoinEndpointAsLastResort() throws IOException {
    ClusterSpec spec = machine("n", 0, "k8s.example.org:443");
    var _ = SavedApiServerAddresses.write(spec.layout(), THREE);
    assertThat(SavedApiServerAddresses.read(spec)).hasSize(4).endsWith("k8s.example.org:443");
  }
}
