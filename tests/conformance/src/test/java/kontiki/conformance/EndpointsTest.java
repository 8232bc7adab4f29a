package kontiki.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.Endpoint;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import kontiki.orchestrator.client.DeleteOptions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Conformance tests for the Endpoints and EndpointSlices of Services without pods. */
@Tag("cluster")
@ExtendWith(LiveClusterExtension.class)
class EndpointsTest {
  private static final String SLICES = "kubernetes.io/service-name=web";

  @Test
  @DisplayName(
      "EndpointsController should create and delete Endpoints for a Service with a selector that"
          + " matches no pods")
  void serviceWithoutPodsHasEmptyEndpoints(TestNamespace space) {
    createService(space, "selector: {app: nobody}, ");
    Endpoints endpoints = space.await(Endpoints.class, "web", "existed", _ -> true);
    assertThat(endpoints.getSubsets()).isEmpty();
    space.of(Service.class).delete("web", DeleteOptions.DEFAULT);
    space.awaitDeleted(Endpoints.class, "web");
  }

  @Test
  @DisplayName(
      "EndpointSlice should create and delete EndpointSlices for a Service with a selector that"
          + " matches no pods")
  void serviceWithoutPodsHasEmptySlice(TestNamespace space) {
    createService(space, "selector: {app: nobody}, ");
    List<EndpointSlice> slices =
        WorkloadFixtures.awaitAll(
            space, EndpointSlice.class, SLICES, "existed", all -> all.size() == 1);
    assertThat(slices.getFirst().getEndpoints()).isEmpty();
    assertThat(space.await(Endpoints.class, "web", "existed", _ -> true).getSubsets()).isEmpty();
    space.of(Service.class).delete("web", DeleteOptions.DEFAULT);
    WorkloadFixtures.awaitNone(space, EndpointSlice.class, SLICES);
    space.awaitDeleted(Endpoints.class, "web");
  }

  @Test
  @DisplayName(
      "EndpointSliceMirroring should mirror a custom Endpoints resource through create update and"
          + " delete")
  void mirrorsCustomEndpointsToSlices(TestNamespace space) {
    createService(space, "");
    space.create(
        Endpoints.class,
        """
        metadata: {name: web}
        subsets: [{addresses: [{ip: 10.1.2.3}], ports: [{port: 80}]}]
        """);
    awaitAddress(space, "10.1.2.3");
    Endpoints moved = space.of(Endpoints.class).get("web");
    moved.getMetadata().setResourceVersion(null);
    moved.getSubsets().getFirst().getAddresses().getFirst().setIp("10.2.3.4");
    assertThat(space.of(Endpoints.class).update(moved)).isNotNull();
    awaitAddress(space, "10.2.3.4");
    space.of(Endpoints.class).delete("web", DeleteOptions.DEFAULT);
    WorkloadFixtures.awaitNone(space, EndpointSlice.class, SLICES);
  }

  private static void awaitAddress(TestNamespace space, String address) {
    List<EndpointSlice> slices =
        WorkloadFixtures.awaitAll(
            space,
            EndpointSlice.class,
            SLICES,
            "had the address " + address,
            all ->
                all.stream()
                    .flatMap(slice -> slice.getEndpoints().stream())
                    .map(Endpoint::getAddresses)
                    .toList()
                    .equals(List.of(List.of(address))));
    assertThat(slices.getFirst().getPorts())
        .singleElement()
        .satisfies(port -> assertThat(port.getPort()).isEqualTo(80));
  }

  private static void createService(TestNamespace space, String selector) {
    space.create(
        Service.class,
        "metadata: {name: web}\nspec: {%sports: [{port: 80}]}\n".formatted(selector));
  }
}
