package kontiki.node.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.node.proxy.ProxySyncLoop.Stage;
import org.junit.jupiter.api.Test;

class ProxySyncLoopTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<String> ran = new ArrayList<>();
  private final Set<Stage> failing = EnumSet.noneOf(Stage.class);
  private final ProxySyncLoop loop = new ProxySyncLoop(this::run, nanos::get);

  private void run(Stage part, boolean verifies) throws IOException {
    ran.add((verifies ? "verify " : "") + part);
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
