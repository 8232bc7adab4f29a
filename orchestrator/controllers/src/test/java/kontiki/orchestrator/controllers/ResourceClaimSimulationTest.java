package kontiki.orchestrator.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceTaintRule;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.pod.DisruptionTargetCondition;
import kontiki.orchestrator.objects.device.ResourceClaimWriter;
import kontiki.orchestrator.objects.device.ResourceClaims;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the life cycle of ResourceClaims, and evictions for device taints. */
class ResourceClaimSimulationTest {
  private ControllerSimulation simulation;
  private Resource<ResourceClaim> claims;

  private void start(long seed) {
    simulation = new ControllerSimulation(seed);
    simulation.addNode("a");
    claims = simulation.client.resource(ResourceClaim.class).inNamespace("default");
    simulation.settle(() -> true);
  }

  private static <T> T read(String json, Class<T> type) {
    return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  private <T extends HasMetadata> T create(Class<T> type, String name, String spec) {
    return simulation
        .client
        .resource(type)
        .inNamespace("default")
        .create(read("{'metadata':{'name':'%s'},'spec':{%s}}".formatted(name, spec), type));
  }

  private Pod pod(String name, String source) {
    return create(
        Pod.class,
        name,
        "'nodeName':'a','containers':[{'name':'c'}],'resourceClaims':[{'name':'gpu',"
            + source
            + "}]");
  }

  private void allocate(ResourceClaim claim, Pod pod, String tolerations) {
    ResourceClaimWriter writer = new ResourceClaimWriter(simulation.client);
    writer.allocate(
        writer.setFinalizer(claim, true),
        read(
            "{'devices':{'results':[{'driver':'a.io','pool':'a','device':'d','tolerations':["
                + tolerations
                + "]}]}}",
            AllocationResult.class),
        pod);
  }

  private List<ResourceClaim> all() {
    return claims.listAll(ListOptions.ALL).items();
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3})
  void createsOneClaimPerPodAndDeletesItWhenThePodFinishes(long seed) {
    start(seed);
    String name = "p".repeat(70);
    Pod pod = pod(name, "'resourceClaimTemplateName':'t'");
    simulation.settle(() ->
        simulation.events.stream()
            .anyMatch(event -> event.startsWith("FailedResourceClaimCreation")));
    create(
        ResourceClaimTemplate.class,
        "t",
        "'metadata':{'labels':{'a':'b'}},'spec':{'devices':{'requests':[{'name':'r'}]}}");
    simulation.invariant(() -> all().size() <= 1);
    simulation.requestsPerFault(2);
    simulation.faults(true);
    for (int i = 0; i < 3; i++) {
      simulation.startStandby();
      simulation.run(600);
      simulation.takeOver();
    }
    simulation.settle(() -> !ResourceClaims.keysOf(simulation.pods().get(name)).isEmpty());
    ResourceClaim claim =
        claims.get(Store.nameOf(ResourceClaims.keysOf(simulation.pods().get(name)).getFirst()));
    assertThat(claim.getMetadata().getName()).matches("p{53}-gp[a-z0-9]{5}");
    assertThat(claim.getMetadata().getLabels()).containsEntry("a", "b");
    assertThat(claim.getSpec().getDevices().getRequests()).hasSize(1);
    allocate(claim, pod, "");
    simulation.pods().mergePatchStatus(name, Map.of("status", Map.of("phase", "Succeeded")));
    simulation.settle(() -> all().isEmpty());
  }

  @Test
  void keepsASharedClaimUntilItsLastPodIsGone() {
    start(4);
    allocate(create(ResourceClaim.class, "c", ""), pod("p", "'resourceClaimName':'c'"), "");
    pod("q", "'resourceClaimName':'c'");
    simulation.settle(() -> ResourceClaims.consumers(claims.get("c")).size() == 2);
    simulation.pods().delete("p", DeleteOptions.force(null));
    simulation.settle(() -> ResourceClaims.consumers(claims.get("c")).size() == 1);
    assertThat(ResourceClaims.devices(claims.get("c"))).hasSize(1);
    simulation.pods().delete("q", DeleteOptions.force(null));
    simulation.startStandby();
    simulation.takeOver();
    simulation.settle(() -> claims.get("c").getFinalizers().isEmpty());
    assertThat(ResourceClaims.allocation(claims.get("c"))).isEmpty();
  }

  @Test
  void evictsPodsWhenTheirTolerationExpires() {
    start(5);
    String toleration = "{'operator':'Exists','effect':'NoExecute'%s}";
    Map.of(
            "now",
            "",
            "later",
            toleration.formatted(",'tolerationSeconds':30"),
            "never",
            toleration.formatted(""))
        .forEach((name, tolerations) ->
            allocate(
                create(ResourceClaim.class, name, ""),
                pod(name, "'resourceClaimName':'" + name + "'"),
                tolerations));
    simulation.settle(() -> simulation.activePods().size() == 3);
    Instant added = simulation.clock.instant();
    create(
        ResourceSlice.class,
        "s",
        "'driver':'a.io','pool':{'name':'a'},'devices':[{'name':'d','taints':[{'key':'k','effect':'NoExecute','timeAdded':'"
            + Timestamps.format(added)
            + "'}]}]");
    simulation.settle(() -> simulation.activePods().size() == 2);
    simulation.settle(() -> simulation.activePods().size() == 1);
    assertThat(simulation.clock.instant()).isAfterOrEqualTo(added.plusSeconds(30));
    assertThat(simulation.activePods())
        .map(pod -> pod.getMetadata().getName())
        .containsExactly("never");
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2})
  void taintRuleEvictsPodsAndReportsItsProgress(long seed) {
    start(seed);
    String toleration = "{'operator':'Exists','effect':'NoExecute'%s}";
    List<String> names = List.of("now", "later", "never");
    List<String> tolerations =
        List.of("", toleration.formatted(",'tolerationSeconds':40"), toleration.formatted(""));
    for (int i = 0; i < names.size(); i++) {
      allocate(
          create(ResourceClaim.class, names.get(i), ""),
          pod(names.get(i), "'resourceClaimName':'" + names.get(i) + "'"),
          tolerations.get(i));
    }
    create(
        ResourceSlice.class,
        "s",
        "'driver':'a.io','pool':{'name':'a'},'devices':[{'name':'d'},{'name':'e'}]");
    simulation.settle(() -> true);
    create(DeviceTaintRule.class, "no-selector", "'taint':{'key':'k','effect':'NoExecute'}");
    create(
        DeviceTaintRule.class,
        "r",
        "'deviceSelector':{'device':'d'},'taint':{'key':'k','effect':'None'}");
    awaitProgress("no-selector", "False NotStarted: ");
    awaitProgress(
        "r",
        "False NoEffect: 1 published device selected. 3 allocated devices selected. 2 pods would"
            + " be evicted in 1 namespace if the effect was NoExecute. This information will not"
            + " be updated again. Recreate the DeviceTaintRule to trigger an update.");
    setEffect("NoSchedule");
    awaitProgress("r", "False OtherEffect: Eviction only happens for the NoExecute effect.");
    assertThat(simulation.activePods()).hasSize(3);

    setEffect("NoExecute");
    awaitProgress(
        "r",
        "True PodsPendingEviction: 1 pod needs to be evicted in 1 namespace. 1 pod evicted since"
            + " starting the controller.");
    awaitProgress("r", "False Completed: 2 pods evicted since starting the controller.");
    assertThat(simulation.activePods()).map(Store::key).containsExactly("default/never");
  }

  private void setEffect(String effect) {
    String now = Timestamps.format(simulation.clock.instant());
    simulation
        .client
        .resource(DeviceTaintRule.class)
        .mergePatch(
            "r", Map.of("spec", Map.of("taint", Map.of("effect", effect, "timeAdded", now))));
  }

  private void awaitProgress(String rule, String expected) {
    simulation.settle(() ->
        Stream.ofNullable(simulation.client.resource(DeviceTaintRule.class).get(rule).getStatus())
            .flatMap(status -> status.getConditions().stream())
            .map(one -> one.getStatus() + " " + one.getReason() + ": " + one.getMessage())
            .toList()
            .equals(List.of(expected)));
  }

  @Test
  void marksAPreemptedPodWhoseDeviceIsTainted() {
    start(5);
    allocate(create(ResourceClaim.class, "c", ""), pod("p", "'resourceClaimName':'c'"), "");
    simulation
        .pods()
        .mergePatch("p", Map.of("metadata", Map.of("finalizers", List.of("a.io/hold"))));
    simulation.settle(() -> Pods.isReady(simulation.pods().get("p")));
    simulation
        .pods()
        .updateStatus(
            DisruptionTargetCondition.mark(
                simulation.pods().get("p"),
                "PreemptionByScheduler",
                "",
                simulation.clock.instant()));
    simulation.settle(() -> true);
    simulation.pods().delete("p", DeleteOptions.DEFAULT);
    create(
        ResourceSlice.class,
        "s",
        "'driver':'a.io','pool':{'name':'a'},'devices':[{'name':'d','taints':[{'key':'k','effect':'NoExecute'}]}]");
    simulation.settle(() -> true);

    assertThat(simulation.pods().get("p").getStatus().getConditions())
        .anyMatch(one -> "DeletionByDeviceTaintManager".equals(one.getReason()));
  }

  @Test
  void quotaCountsClaimsAsExtendedResources() {
    start(6);
    create(ResourceQuota.class, "q", "'hard':{'requests.a.io/gpu':'5'}");
    create(
        ResourceClaim.class,
        "c",
        "'devices':{'requests':[{'name':'r','exactly':{'deviceClassName':'gpu','allocationMode':'ExactCount','count':2}}]}");
    awaitUsage("0");
    create(DeviceClass.class, "gpu", "'extendedResourceName':'a.io/gpu'");
    awaitUsage("2");
    claims.delete("c", DeleteOptions.DEFAULT);
    awaitUsage("0");
  }

  private void awaitUsage(String count) {
    simulation.settle(() ->
        simulation
            .client
            .resource(ResourceQuota.class)
            .inNamespace("default")
            .find("q")
            .map(ResourceQuota::getStatus)
            .filter(status -> status.getUsed().containsValue(new Quantity(count)))
            .isPresent());
  }

  @Test
  void controllersStartWithoutTheResourceApi() {
    SteppingClock clock = new SteppingClock();
    MemoryApi api = new MemoryApi(clock, new Random(1));
    api.faults((_, path) ->
        path.contains("/resource.k8s.io/") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
    InformerSet informers =
        new ControllerSharedInformers(new InformerSet(new ApiClient(api), clock, new Random(1)))
            .informers();

    informers.all().forEach(Informer::poll);

    assertThat(informers.waiting()).isEmpty();
  }

  @Test
  void claimInformerStartsWithTheOthers() throws InterruptedException {
    SteppingClock clock = new SteppingClock();
    try (InformerSet informers =
        new InformerSet(new ApiClient(new MemoryApi(clock, new Random(1))), clock, new Random(1))) {
      var shared = new ControllerSharedInformers(informers);
      informers.start();
      assertThat(shared.resourceClaims.awaitSync(Duration.ofMinutes(1))).isTrue();
    }
  }
}
