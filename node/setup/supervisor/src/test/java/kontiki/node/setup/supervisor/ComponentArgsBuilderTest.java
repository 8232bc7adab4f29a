package kontiki.node.setup.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.client.LeaderElector;
import kontiki.orchestrator.component.LeaderElectionFlags;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ComponentArgsBuilderTest {
  /** Parses the flags as the scheduler does, which rejects an inconsistent timing. */
  private static LeaderElector.Timing timing(ClusterSpec spec) {
    List<String> words =
        new ComponentArgsBuilder("scheduler").leaderElection(spec).withOverrides(spec);
    return CommandLine.populateCommand(
            new LeaderElectionFlags(), words.stream().skip(1).toArray(String[]::new))
        .settings("kube-scheduler")
        .timing();
  }

  @Test
  void userLeaseDurationKeepsTheOtherTimings() {
    ClusterSpec spec =
        new ClusterSpec("i", "m", Path.of("/data"), 1, 1, ProcessMode.SHARED, Optional.empty())
            .withArguments(
                ComponentArguments.NONE.with(
                    "scheduler", List.of("leader-elect-lease-duration=50s")));

    assertThat(timing(spec))
        .isEqualTo(
            new LeaderElector.Timing(
                Duration.ofSeconds(50), Duration.ofSeconds(45), Duration.ofSeconds(1)));
  }
}
