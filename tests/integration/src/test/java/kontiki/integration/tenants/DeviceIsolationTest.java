package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerApiCallBatch;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.controllers.resourceclaim.ResourceClaimController;
import kontiki.orchestrator.objects.device.ResourceClaims;
import kontiki.orchestrator.scheduler.dra.ClaimBinder;
import kontiki.orchestrator.scheduler.dra.DeviceInformers;
import kontiki.orchestrator.scheduler.dra.PodClaims;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.profile.SchedulerProfile;
import org.junit.jupiter.api.Tag;

/**
 * Runs the resource claim controller and the allocator. Each namespace's pod is tried on its own
 * node.
 */
@Tag("long")
class DeviceIsolationTest extends NamespaceIsolationProperty {
  private static final InstantSource CLOCK =
      InstantSource.fixed(Instant.parse("2026-06-01T00:00:00Z"));

  @Override
  String clusterObjects() {
    String node =
        """
        ---
        {apiVersion: v1, kind: Node, metadata: {name: NAME}}
        ---
        {apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: NAME},
         spec: {driver: a.io, nodeName: NAME, pool: {name: NAME, resourceSliceCount: 1}, devices: [
           {name: a, attributes: {numa: {int: 0}}, taints: [{key: k, effect: NoSchedule}]},
           {name: b, attributes: {numa: {int: 0}}, allowMultipleAllocations: true, capacity: {memory:
             {value: 8Gi, requestPolicy: {default: 1Gi, validRange: {min: 1Gi, step: 1Gi}}}}}]}}
        """;
    return "{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}, spec:"
        + " {extendedResourceName: a.io/gpu}}\n"
        + node.replace("NAME", TENANT)
        + node.replace("NAME", BYSTANDER);
  }

  @Override
  String examples(String namespace) {
    return """
    {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: c}, spec: SPEC}
    ---
    {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, metadata: {name: t},
     spec: {metadata: {labels: {a: b}}, spec: SPEC}}
    ---
    {apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {
      containers: [{name: c, image: i, resources: {limits: {a.io/gpu: 1}}}],
      resourceClaims: [{name: c, resourceClaimName: c}, {name: t, resourceClaimTemplateName: t}]}}
    """
        .replace(
            "SPEC",
            """
            {devices: {requests: [
               {name: r, exactly: {deviceClassName: gpu, count: 1, capacity: {requests: {memory: 2Gi}}}},
               {name: s, firstAvailable: [{name: all, deviceClassName: gpu, allocationMode: All},
                 {name: one, deviceClassName: gpu, tolerations: [{key: k, operator: Exists}],
                  selectors: [{cel: {expression: 'device.attributes["a.io"].numa == 0'}}]}]}],
             constraints: [{requests: [r, s/one], matchAttribute: a.io/numa}],
             config: [{requests: [r], opaque: {driver: a.io, parameters: {apiVersion: v1, kind: Pod, spec: 1}}}]}}\
            """);
  }

  @Override
  Object plan(Snapshot objects) throws InterruptedException {
    ApiClient client = new ApiClient(new MemoryApi(CLOCK, new Random(1)));
    Stream.of(
            DeviceClass.class,
            ResourceSlice.class,
            ResourceClaimTemplate.class,
            ResourceClaim.class,
            Pod.class)
        .forEach(type -> create(client, objects, type));
    generateClaims(client);
    InformerSet informers = new InformerSet(client, CLOCK, new Random(1));
    DeviceInformers devices = new DeviceInformers(informers, new DeviceInformers.Listener() {});
    ClaimBinder binder = new ClaimBinder(client, devices, Runnable::run, CLOCK);
    binder.prepare();
    informers.all().forEach(Informer::poll);
    for (Node node : objects.of(Node.class)) {
      NodeInfo info = NodeInfo.of(node, List.of());
      for (Pod pod :
          client.resource(Pod.class).inNamespace(info.name()).listAll(ListOptions.ALL).items()) {
        PodClaims claims =
            new PodClaims(
                devices.resolveClasses(PodInfo.of(pod)),
                devices,
                SchedulerProfile.PluginArgs.DEFAULT.devices(),
                CLOCK,
                () -> true);
        if (claims.podRejection().or(() -> claims.rejection(info)).isEmpty()) {
          binder.reserve(claims, info).write().run();
        }
      }
    }
    return client
        .resource(ResourceClaim.class)
        .inNamespace(BYSTANDER)
        .listAll(ListOptions.ALL)
        .items()
        .stream()
        .flatMap(claim -> ResourceClaims.devices(claim).stream())
        .map(device -> device.getRequest() + "=" + device.getDevice())
        .sorted()
        .toList();
  }

  private static <T extends HasMetadata> void create(
      ApiClient client, Snapshot objects, Class<T> type) {
    objects.of(type).forEach(client.resource(type)::create);
  }

  private static void generateClaims(ApiClient client) throws InterruptedException {
    InformerSet informers = new InformerSet(client, CLOCK, new Random(1));
    Events events =
        new Events() {
          @Override
          public void normal(HasMetadata about, String reason, String message) {}

          @Override
          public void warning(HasMetadata about, String reason, String message) {
            assertThat(reason).as(message).isNotEqualTo("ReconcileFailed");
          }
        };
    Controller controller =
        new ResourceClaimController(
            new ControllerContext(
                client,
                new ControllerSharedInformers(informers),
                _ -> events,
                CLOCK,
                new Random(1),
                ControllerApiCallBatch.SEQUENTIAL));
    // The first round starts the informer for templates.
    for (int round = 0; round < 2; round++) {
      informers.all().forEach(Informer::poll);
      for (WorkLoop<?> loop : controller.loops()) {
        while (loop.step()) {}
      }
    }
  }
}
