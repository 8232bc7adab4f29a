package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.node.proxy.ProxySyncLoop.Stage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxySyncLoopTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> ran = new ArrayList<>();
  private final Set<Stage> failing = EnumSet.noneOf(Stage.class);
  private final ProxySyncLoop loop = new ProxySyncLoop(this::run, nanos::get);
  private int policyMillis;

  private void run(Stage part, boolean verifies) throws IOException {
    ran.add((verifies ? "verify " : "") + part);
    if (part == Stage.POLICIES) {
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(policyMillis));
    }
    if (failing.contains(part)) {
      throw new IOException("refused");
    }
  }

  private List<String> after(int seconds) {
    ran.clear();
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    loop.runRound();
    return ran;
  }

  @Test
  void runsStageWhenDirtyOrDue() {
    assertThat(after(0)).containsExactly("RULES", "DNS", "POLICIES", "NETWORK", "BALANCERS");
    assertThat(after(0)).isEmpty();
    assertThat(after(1)).as("certificates are renewed silently").containsExactly("verify NETWORK");
    loop.markDirty(Stage.RULES);
    assertThat(after(58)).containsExactly("RULES", "verify NETWORK");
    assertThat(after(1)).as("changes do not delay verification").contains("verify RULES");
  }

  @ParameterizedTest
  @CsvSource({"10, 1000", "400, 66", "2000, 102"})
  void slowStageLeavesTimeForOthers(int millis, int expectedRuns) {
    policyMillis = millis;
    for (int round = 0; round < 1_000; round++) {
      loop.markDirty(Stage.RULES, Stage.POLICIES);
      loop.runRound();
      nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
    }
    assertThat(ran).filteredOn(run -> run.endsWith("RULES")).hasSize(1_000);
    assertThat(ran.stream().filter(run -> run.endsWith("POLICIES")).count())
        .isCloseTo(expectedRuns, withinPercentage(25));
    loop.markDirty(Stage.POLICIES);
    assertThat(after(3)).as("no change waits longer").anyMatch(run -> run.endsWith("POLICIES"));
  }

  @Test
  void persistentRuleFailureMakesProxyUnhealthy() {
    failing.add(Stage.RULES);
    assertThat(after(0)).contains("BALANCERS");
    assertThat(loop.syncError()).contains("rules: refused");
    assertThat(after(1)).contains("verify RULES");
    assertThat(loop.isServiceProxyHealthy()).isTrue();
    after(60);
    assertThat(loop.isServiceProxyHealthy()).isFalse();
    failing.clear();
    after(30);
    assertThat(loop.isServiceProxyHealthy()).isTrue();
    assertThat(loop.syncError()).isEmpty();
  }
}
