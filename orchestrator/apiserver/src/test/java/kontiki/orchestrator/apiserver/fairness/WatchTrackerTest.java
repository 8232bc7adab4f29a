package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Permit;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.Scope;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.WorkEstimate;
import org.junit.jupiter.api.Test;

class WatchTrackerTest {
  private static final long MILLI = 1_000_000;

  private final WatchTracker watches = new WatchTracker();

  private static Scope maps(String namespace, String name) {
    return new Scope("", "configmaps", namespace, name);
  }

  private void watch(int times, Scope place) {
    for (int i = 0; i < times; i++) {
      watches.register(place);
    }
  }

  @Test
  void writeTakesSeatsForInterestedWatchers() {
    watch(9, maps("", ""));
    watch(100, maps("other", ""));
    watch(100, maps("here", "another"));
    assertThat(watches.estimateWork(maps("here", "a"))).isEqualTo(new WorkEstimate(1, 0));
    watch(1, maps("here", ""));
    assertThat(watches.estimateWork(maps("here", "a"))).isEqualTo(new WorkEstimate(1, 5 * MILLI));
    watch(11, maps("here", "a"));
    assertThat(watches.estimateWork(maps("here", "a"))).isEqualTo(new WorkEstimate(3, 5 * MILLI));
    assertThat(watches.estimateWork(maps("here", ""))).isEqualTo(new WorkEstimate(1, 5 * MILLI));
    watches.unregister(maps("here", ""));
    assertThat(watches.estimateWork(maps("here", ""))).isEqualTo(new WorkEstimate(1, 0));
  }

  @Test
  void manyWatchersAddTimeNotSeats() {
    watch(1_000, maps("", ""));
    assertThat(watches.estimateWork(maps("here", "a"))).isEqualTo(new WorkEstimate(10, 50 * MILLI));
  }

  @Test
  void holdsSeatsUntilWatchersAreNotified() throws Exception {
    WatchCache none = new WatchCache("/none/", object -> Map.of());
    FlowControl control = new FlowControl(600, none, none, FlowControlDefaults.read());
    AuthorizationAttributes request =
        AuthorizationAttributes.ofResource(ApiUserInfo.of("a"), "create", "", "pods", "x", "");
    Permit permit = control.flowOf(request).acquire(new WorkEstimate(2, 2_000 * MILLI));
    permit.close();
    assertThat(inUse(control)).isEqualTo(2);
    long deadline = System.nanoTime() + 60_000 * MILLI;
    while (inUse(control) > 0 && System.nanoTime() < deadline) {
      Thread.onSpinWait();
    }
    assertThat(inUse(control)).isZero();
  }

  private static int inUse(FlowControl control) {
    return control.configuration().levels().stream().mapToInt(each -> each.limiter().inUse()).sum();
  }
}
