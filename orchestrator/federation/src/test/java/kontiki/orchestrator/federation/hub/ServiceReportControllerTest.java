package kontiki.orchestrator.federation.hub;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ServiceReport;
import org.junit.jupiter.api.Test;

class ServiceReportControllerTest {
  private static final Map<String, List<String>> CIDRS =
      Map.of("a", List.of("10.1.2.0/24"), "b", List.of("10.1.0.0/16"));

  private static List<ServiceReport> changes(int secondsSinceHeartbeat, ServiceReport... reports) {
    MemberCluster member =
        new MemberCluster("b", new JsonObject(), false, Duration.ofSeconds(secondsSinceHeartbeat));
    return ServiceReportController.plan(List.of(reports), CIDRS, List.of(member)).stream()
        .map(ServiceReport::new)
        .toList();
  }

  @Test
  void theFirstMemberKeepsItsCidrs() {
    ServiceReport first = changes(0, ServiceReport.empty("b")).getFirst();
    assertThat(first.podCidrs()).containsExactly("10.1.0.0/16");
    List<ServiceReport> changed = changes(0, ServiceReport.empty("a"), first);
    assertThat(changed).extracting(ServiceReport::cluster).containsExactly("a");
    assertThat(changed.getFirst().podCidrs()).isEmpty();
    assertThat(changed.getFirst().overlapsWith()).containsExactly("b");
  }

  @Test
  void aRestartOfTheHubDoesNotChangeWhoIsStale() {
    ServiceReport current = changes(0, ServiceReport.empty("b")).getFirst();
    assertThat(current.isStale()).isFalse();
    ServiceReport stale = changes(41, current).getFirst();
    assertThat(stale.isStale()).isTrue();
    assertThat(changes(0, stale)).isEmpty();
  }
}
