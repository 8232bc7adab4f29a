package kontiki.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.chaos.checker.HistoryChecker;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.RunHistory;
import org.junit.jupiter.api.Test;

class ClusterCheckersTest {
  private static List<String> checkerNamesAfter(String fault) {
    var history = new RunHistory(List.of(new HistoryEvent.Faulted(1, fault)));
    return ClusterCheckers.checkers(history).stream().map(HistoryChecker::name).toList();
  }

  @Test
  void checksRecoveryOnlyAfterResourcesWereUsedUp() {
    assertThat(checkerNamesAfter("exhaust-pids apiserver"))
        .contains("recovery")
        .doesNotContain("service");
    assertThat(checkerNamesAfter("full-disk")).doesNotContain("recovery");
  }

  @Test
  void skipsServiceCheckerWhenNodesAreKilled() {
    assertThat(checkerNamesAfter("kill kn1/kubelet"))
        .contains("service", "convergence", "pod-names");
    assertThat(checkerNamesAfter("kill-node kn1"))
        .contains("convergence", "pod-names", "names")
        .doesNotContain("service");
  }
}
