package kontiki.chaos.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.cluster.ClusterContract;
import kontiki.chaos.cluster.ProcessCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the cluster contract with members in containers on a real Docker daemon. */
@Tag("long")
class ContainerMemberRuntimeTest extends ClusterContract {
  @BeforeAll
  static void requireDocker() {
    assumeTrue(
        ContainerMemberRuntime.unsupportedReason().isEmpty(),
        () -> ContainerMemberRuntime.unsupportedReason().orElseThrow());
  }

  @Override
  protected ChaosEtcdCluster start(int members) throws IOException {
    return ProcessCluster.start(
        directory, ETCD, members, Set.of(), ContainerMemberRuntime.open(directory));
  }

  /** With only loopback, bridge and veth devices, no packet can leave the namespace. */
  @Test
  void daemonNetworkIsIsolated() throws IOException {
    try (ChaosEtcdCluster cluster = start(1)) {
      assertThat(cluster.isRunning("m1")).isTrue();
      assertThat(devices(PrivateDockerDaemon.getOrStart().pid()))
          .contains("lo")
          .anyMatch(name -> name.startsWith("br-"))
          .allMatch(name -> name.matches("lo|br-.*|veth.*"));
    }
    assertThat(devices(PrivateDockerDaemon.getOrStart().pid())).containsExactly("lo");
  }

  private static List<String> devices(long pid) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + pid + "/net/dev")).stream()
        .filter(line -> line.contains(":"))
        .map(line -> line.substring(0, line.indexOf(':')).strip())
        .toList();
  }
}
