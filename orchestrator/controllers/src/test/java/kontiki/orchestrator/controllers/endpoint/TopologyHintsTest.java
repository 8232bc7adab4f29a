package kontiki.orchestrator.controllers.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointBuilder;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopologyHintsTest {
  /** Each letter is the zone of one node, endpoint or hint; - means no zone. */
  @ParameterizedTest
  @CsvSource({
    "ab, aabb, aabb",
    "ab, aaaa, aabb",
    "aaab, abbb, abaa",
    "ab, aab, ---",
    "abc, ab, --",
    "aa, aa, --",
    "ab-, aabb, ----",
    "ab, aab-, ----"
  })
  void autoModeDistributesByCpuOrSetsNoHints(String nodes, String homes, String hints) {
    Service service =
        new ServiceBuilder()
            .withNewMetadata()
            .addToAnnotations("service.kubernetes.io/topology-mode", "Auto")
            .endMetadata()
            .withNewSpec()
            .withTrafficDistribution("PreferClose")
            .endSpec()
            .build();
    List<Endpoint> endpoints =
        zones(homes)
            .map(zone ->
                new EndpointBuilder().withZone(zone).withNewConditions(true, true, false).build())
            .toList();
    ZoneCpuDistribution shares =
        ZoneCpuDistribution.of(zones(nodes).map(TopologyHintsTest::node).toList());
    assertThat(TopologyHints.apply(service, endpoints, () -> shares))
        .map(
            one -> one.getHints() == null ? "-" : one.getHints().getForZones().getFirst().getName())
        .containsExactly(hints.split(""));
  }

  private static Stream<String> zones(String letters) {
    return Stream.of(letters.split("")).map(zone -> zone.replace("-", ""));
  }

  private static Node node(String zone) {
    return new NodeBuilder()
        .withNewMetadata()
        .addToLabels(EndpointSlicePlan.ZONE, zone)
        .endMetadata()
        .withNewStatus()
        .addToAllocatable("cpu", new Quantity("1500m"))
        .addNewCondition()
        .withType("Ready")
        .withStatus("True")
        .endCondition()
        .endStatus()
        .build();
  }
}
