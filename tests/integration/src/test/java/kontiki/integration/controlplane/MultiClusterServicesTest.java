package kontiki.integration.controlplane;

import static kontiki.integration.controlplane.FederationCluster.await;
import static kontiki.orchestrator.federation.api.ObjectFields.putLabel;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exports and imports between control planes, with faults. No traffic goes to the endpoints. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class MultiClusterServicesTest {
  private static final String IMPORTED = "multicluster.kubernetes.io/service-name=web";

  @Test
  void importsSurviveFaults(@TempDir Path directory) throws Exception {
    try (FederationFixture federation = new FederationFixture(directory)) {
      federation.start();
      FederationCluster canary = federation.members.get(0);
      FederationCluster east = federation.members.get(1);
      startServices(canary);
      startServices(east);
      federation.hub.copyData("store", "backup");

      export(canary, "web", "10.0.0.5", "10.1.0.99");
      awaitEndpoints(east, "10.0.0.5");
      awaitReason(east, ApiKind.SERVICE_IMPORT, "web", "EndpointsValid", "OutsidePodCIDRs");
      List<String> uids = importUids(east);
      assertThat(uids).hasSize(2);

      refusesOverlap(federation.members.get(2), east);
      keepsForeignImport(east);
      survivesLostLinks(federation, canary, east);
      survivesHubLoss(federation, canary, east);
      assertThat(importUids(east)).isEqualTo(uids);

      federation.hub.run(0, "remove canary");
      awaitEndpoints(east);
      await("the import's deletion", () -> importUids(east).isEmpty());
      canary.run(0, "join " + federation.token(canary));
      awaitEndpoints(east, "10.0.0.7");

      east.run(0, "join --namespaces shop " + federation.token(east));
      awaitEndpoints(east);
      awaitReason(east, ApiKind.SERVICE_EXPORT, "taken", "Valid", "NamespaceNotAllowed");
    }
  }

  private static void refusesOverlap(FederationCluster west, FederationCluster east)
      throws Exception {
    startServices(west);
    export(west, "web", "10.0.0.66");
    awaitReason(west, ApiKind.SERVICE_EXPORT, "web", "Ready", "PodCIDROverlap");
    awaitPasses(east);
    assertThat(endpoints(west)).containsExactly("10.0.0.66");
    assertThat(endpoints(east)).containsExactly("10.0.0.5");
    west.kill("services");
  }

  private static void keepsForeignImport(FederationCluster east) throws Exception {
    JsonObject foreign =
        east.client.save(
            ApiKind.SERVICE_IMPORT,
            ApiKind.SERVICE_IMPORT
                .newObject("default", "taken")
                .put("spec", JsonObject.of("type", "Headless")));
    export(east, "taken", "10.1.0.2");
    awaitReason(east, ApiKind.SERVICE_EXPORT, "taken", "Ready", "Failed");
    assertThat(east.client.find(ApiKind.SERVICE_IMPORT, "default", "taken")).contains(foreign);
  }

  private static void survivesLostLinks(
      FederationFixture federation, FederationCluster canary, FederationCluster east)
      throws Exception {
    export(canary, "web", "10.0.0.6");
    awaitEndpoints(east, "10.0.0.6");
    federation.cut("east");
    east.restart("services");
    JsonObject local = export(east, "web", "10.1.0.5");
    awaitEndpoints(east, "10.0.0.6", "10.1.0.5");
    federation.links.heal();

    federation.cut("canary");
    awaitReason(east, ApiKind.SERVICE_IMPORT, "web", "EndpointsValid", "NoHeartbeat");
    awaitEndpoints(east, "10.1.0.5");
    east.client.delete(ApiKind.SERVICE_EXPORT, local);
    awaitEndpoints(east, "10.0.0.6");
    federation.links.heal();
    awaitReason(east, ApiKind.SERVICE_IMPORT, "web", "EndpointsValid", "Valid");
  }

  /** The exporter is stopped, so that it cannot correct the hub's data. */
  private static void survivesHubLoss(
      FederationFixture federation, FederationCluster canary, FederationCluster east)
      throws Exception {
    canary.kill("services");
    for (String data : List.of("backup", "empty")) {
      east.kill("services");
      federation.hub.copyData(data, "store");
      federation.hub.restart("hub");
      east.run(0, "join " + federation.token(east));
      east.restart("services");
      export(east, data, "10.1.0.3");
      awaitReason(east, ApiKind.SERVICE_EXPORT, data, "Ready", "Exported");
      assertThat(endpoints(east)).as("with the hub's data: %s", data).containsExactly("10.0.0.6");
    }
    canary.run(0, "join " + federation.token(canary));
    canary.restart("services");
    export(canary, "web", "10.0.0.7");
    awaitEndpoints(east, "10.0.0.7");
  }

  private static void startServices(FederationCluster member) throws Exception {
    member.restart("services");
    await("the CRDs", () -> member.client.list(ApiKind.SERVICE_EXPORT, "", "").isEmpty());
    awaitPasses(member);
  }

  /** Waits for a complete pass of the controller that starts after this call. */
  private static void awaitPasses(FederationCluster member) throws InterruptedException {
    JsonObject export =
        member.client.save(
            ApiKind.SERVICE_EXPORT, ApiKind.SERVICE_EXPORT.newObject("default", "missing"));
    awaitReason(member, ApiKind.SERVICE_EXPORT, "missing", "Valid", "NoService");
    member.client.delete(ApiKind.SERVICE_EXPORT, export);
  }

  private static JsonObject export(FederationCluster member, String name, String... addresses) {
    JsonArray ports = JsonArray.of(JsonObject.of("port", 80L, "protocol", "TCP"));
    member.client.apply(
        ApiKind.SERVICE,
        ApiKind.SERVICE.newObject("default", name).put("spec", JsonObject.of("ports", ports)));
    JsonObject slice =
        ApiKind.ENDPOINT_SLICE
            .newObject("default", name)
            .put("addressType", "IPv4")
            .put("ports", ports);
    putLabel(slice, "kubernetes.io/service-name", name);
    for (String address : addresses) {
      slice.ensureList("endpoints").add(JsonObject.of("addresses", JsonArray.of(address)));
    }
    member.client.apply(ApiKind.ENDPOINT_SLICE, slice);
    return member.client.apply(
        ApiKind.SERVICE_EXPORT, ApiKind.SERVICE_EXPORT.newObject("default", name));
  }

  private static List<String> importUids(FederationCluster member) {
    return Stream.of(ApiKind.SERVICE_IMPORT, ApiKind.SERVICE)
        .flatMap(kind -> member.client.list(kind, "default", IMPORTED).stream())
        .map(ObjectFields::uid)
        .toList();
  }

  private static List<String> endpoints(FederationCluster member) {
    return member.client.list(ApiKind.ENDPOINT_SLICE, "default", IMPORTED).stream()
        .flatMap(slice -> slice.objects("endpoints").stream())
        .flatMap(endpoint -> endpoint.strings("addresses").stream())
        .sorted()
        .toList();
  }

  private static void awaitEndpoints(FederationCluster member, String... addresses)
      throws InterruptedException {
    await(
        "the endpoints " + List.of(addresses), () -> endpoints(member).equals(List.of(addresses)));
  }

  private static void awaitReason(
      FederationCluster member, ApiKind kind, String name, String type, String reason)
      throws InterruptedException {
    await(
        name + " to have the reason " + reason,
        () ->
            member
                .client
                .find(kind, "default", name)
                .filter(object ->
                    StatusCondition.find(object.objectOrEmpty("status"), type)
                        .stringOrEmpty("reason")
                        .equals(reason))
                .isPresent());
  }
}
