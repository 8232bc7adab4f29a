package kontiki.orchestrator.federation.hub;

import static kontiki.orchestrator.federation.api.FederationNames.AGENT;
import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import org.junit.jupiter.api.Test;

class HeartbeatMonitorTest {
  private final HeartbeatMonitor monitor = new HeartbeatMonitor();

  private MemberCluster observe(String renewTime, int second) {
    JsonObject lease =
        ApiKind.LEASE
            .newObject(memberNamespace("a"), AGENT)
            .put("spec", JsonObject.of("renewTime", renewTime, "leaseDurationSeconds", 40L));
    return monitor
        .observe(
            List.of(ApiKind.CLUSTER_PROFILE.newObject(NAMESPACE, "a")),
            List.of(lease),
            Instant.ofEpochSecond(second))
        .getFirst();
  }

  @Test
  void trustsOnlyRenewalsThatItSaw() {
    assertThat(observe("from a backup", 1000).sinceHeartbeat()).isZero();
    assertThat(observe("from a backup", 1001).reachable()).isFalse();
    assertThat(observe("new", 1010).reachable()).isTrue();
    assertThat(observe("new", 1049).reachable()).isTrue();
    assertThat(observe("new", 1050).reachable()).isFalse();
  }
}
