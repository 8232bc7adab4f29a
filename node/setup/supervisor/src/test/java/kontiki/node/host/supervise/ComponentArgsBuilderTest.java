package kontiki.node.host.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.ComponentArguments;
import kontiki.node.host.cluster.ExternalTrafficSettings;
import kontiki.node.host.cluster.NetworkSpec;
import kontiki.node.host.cluster.ProcessMode;
import kontiki.orchestrator.client.LeaderElectionFlags;
import kontiki.orchestrator.client.LeaderElector;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ComponentArgsBuilderTest {
  private static ClusterSpec spec(ProcessMode processes, NetworkSpec network) {
    return new ClusterSpec(
        "i",
        "m",
        Path.of("/data"),
        1,
        1,
        processes,
        Optional.empty(),
        network,
        ExternalTrafficSettings.NONE);
  }

  /** Parses the flags as the scheduler does, which rejects an inconsistent timing. */
  private static LeaderElector.Timing timing(ClusterSpec spec) {
    List<String> words =
        new ComponentArgsBuilder("scheduler").leaderElection(spec).withOverrides(spec.arguments());
    return CommandLine.populateCommand(
            new LeaderElectionFlags(), words.stream().skip(1).toArray(String[]::new))
        .settings("kube-scheduler")
        .timing();
  }

  @Test
  void leaseIsLongOnlyWhereNothingWaitsForItToExpire() {
    NetworkSpec host =
        new NetworkSpec(
            "a",
            "192.0.2.1",
            "192.0.2.1:6443",
            List.of(),
            "10.244.0.0/16",
            "10.96.0.0/16",
            "cluster.local");

    assertThat(timing(spec(ProcessMode.SHARED, NetworkSpec.DEVELOPMENT)).lease()).hasMinutes(4);
    assertThat(timing(spec(ProcessMode.SEPARATE, NetworkSpec.DEVELOPMENT)).lease()).hasSeconds(60);
    assertThat(timing(spec(ProcessMode.SHARED, host)).lease()).hasSeconds(60);
  }

  @Test
  void userLeaseDurationGetsTheShortRenewDeadline() {
    ClusterSpec spec =
        spec(ProcessMode.SHARED, NetworkSpec.DEVELOPMENT)
            .withArguments(
                ComponentArguments.NONE.with(
                    "scheduler", List.of("leader-elect-lease-duration=50s")));

    assertThat(timing(spec))
        .isEqualTo(
            new LeaderElector.Timing(
                Duration.ofSeconds(50), Duration.ofSeconds(45), Duration.ofSeconds(1)));
  }
}
