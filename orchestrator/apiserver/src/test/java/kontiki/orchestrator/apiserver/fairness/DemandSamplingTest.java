package kontiki.orchestrator.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Permit;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.WorkEstimate;
import org.junit.jupiter.api.Test;

class DemandSamplingTest {
  @Test
  void samplesMoreOftenWhileRequestsRun() throws Exception {
    WatchCache none = new WatchCache("/none/", object -> Map.of());
    FlowControl control = new FlowControl(600, none, none, FlowControlDefaults.read());
    AuthorizationAttributes request =
        AuthorizationAttributes.ofResource(ApiUserInfo.of("a"), "create", "", "pods", "x", "");

    assertThat(control.tick()).isEqualTo(5);
    try (Permit _ = control.flowOf(request).acquire(new WorkEstimate(1, 0))) {
      assertThat(control.tick()).isEqualTo(1);
    }
  }

  @Test
  void weighsSampleByItsDuration() {
    SeatDemand demand = new SeatDemand();
    demand.sample(10, 1);
    demand.sample(0, 9);
    var _ = demand.finishPeriod(new SeatAllocator.Bounds(10, 0, 20));

    // The mean of 1, plus the standard deviation of 3.
    assertThat(demand.smoothed()).isEqualTo(4);
  }
}
