package kontiki.node.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.logs.NodeLogsFixture;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.settings.CloudSettings;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.EventRecorder;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStatusReporterTest {
  private static final String NODE = "n1";

  @TempDir Path directory;

  private final SteppingClock clock = new SteppingClock();
  private final FakeRuntime runtime = new FakeRuntime(clock);
  private final ApiClient client = new ApiClient(new MemoryApi(clock, new Random(1)));

  private KubeletSettings settings = KubeletSettings.DEFAULT;
  private NodePressureState pressureState = NodePressureState.HEALTHY;

  private NodeStatusReporter reporter(ApiClient api, EventRecorder events, String... addresses)
      throws IOException {
    KubeletConfig config =
        new KubeletConfig(
            NODE,
            List.of(addresses),
            directory,
            directory,
            0,
            List.of(),
            "cluster.local",
            "pause",
            "/",
            settings);
    return new NodeStatusReporter(
        config,
        MachineInfo.read(config, runtime.version()),
        runtime,
        api,
        events,
        () -> pressureState,
        clock);
  }

  private String condition(String type) {
    return client.resource(Node.class).get(NODE).getStatus().getConditions().stream()
        .filter(one -> one.getType().equals(type))
        .map(one -> one.getStatus() + " " + one.getReason() + " " + one.getMessage())
        .findFirst()
        .orElse("");
  }

  private String version() {
    return client.resource(Node.class).get(NODE).getMetadata().getResourceVersion();
  }

  /** A strategic merge patch treats two addresses of the same type as one. */
  @Test
  void keepsBothDualStackAddresses() throws IOException {
    List<byte[]> patches = new ArrayList<>();
    MemoryApi api = new MemoryApi(clock, new Random(1));
    ApiTransport listening =
        new ApiTransport() {
          @Override
          public String server() {
            return api.server();
          }

          @Override
          public Answer send(ApiRequest request) throws IOException {
            if (request.path().endsWith(NODE + "/status")) {
              patches.add(Objects.requireNonNull(request.body()));
            }
            return api.send(request);
          }

          @Override
          public void close() {
            api.close();
          }
        };
    ApiClient watched = new ApiClient(listening);
    try (EventRecorder events = new EventRecorder(watched, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(watched, events, "10.0.0.1", "fd00::1");
      reporter.sync(Map.of());
      runtime.addImage("a");
      reporter.sync(Map.of());
    }
    JsonObject node = new JsonObject();
    for (byte[] patch : patches) {
      StructType type = BuiltinSchemas.forKind("v1", "Node");
      node = StrategicMergePatch.apply(type, node, Json.parseObject(patch));
    }
    assertThat(node.ensureObject("status").objects("addresses"))
        .extracting(address -> address.string("address"))
        .containsExactly("10.0.0.1", "fd00::1", NODE);
  }

  /** A node that is NotReady even for a moment loses its pods from their Services. */
  @Test
  void staysReadyWhileRuntimeRestarts() throws IOException {
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1");
      clock.advance(Duration.ofHours(1));
      reporter.sync(Map.of());
      runtime.setReachable(false);
      clock.advance(NodeStatusReporter.RUNTIME_GRACE_PERIOD.minusSeconds(1));
      reporter.sync(Map.of());
      assertThat(condition("Ready")).startsWith("True");

      clock.advance(Duration.ofSeconds(1));
      reporter.sync(Map.of());
      assertThat(condition("Ready")).startsWith("False KubeletNotReady container runtime is down");

      runtime.setReachable(true);
      reporter.sync(Map.of());
      assertThat(condition("Ready")).startsWith("True");
    }
  }

  /** Each write notifies every watcher of nodes. */
  @Test
  void reportsStatusOnChangeAndPeriodically() throws IOException {
    List.of("a", "b", "c").forEach(runtime::addImage);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1");
      reporter.sync(Map.of());
      String registered = version();
      for (int i = 0; i < 10; i++) {
        clock.advance(reporter.sync(Map.of()));
      }
      assertThat(version()).isEqualTo(registered);
      runtime.addImage(
          Image.newBuilder()
              .setId("d")
              .addAllRepoTags(List.of("1", "2", "3", "4", "5", "6"))
              .build());
      reporter.sync(Map.of());
      assertThat(client.resource(Node.class).get(NODE).getStatus().getImages().getLast().getNames())
          .hasSize(NodeStatusGenerator.MAX_NAMES_PER_IMAGE);
      String another = version();
      assertThat(another).isNotEqualTo(registered);
      clock.advance(Duration.ofMinutes(5).plusSeconds(1));
      reporter.sync(Map.of());
      assertThat(version()).isNotEqualTo(another);

      assertThat(condition("MemoryPressure")).startsWith("False KubeletHasSufficientMemory");
      pressureState =
          new NodePressureState(Set.of(PressureCondition.MEMORY), "node is shutting down", "");
      reporter.sync(Map.of());
      assertThat(condition("MemoryPressure"))
          .isEqualTo("True KubeletHasInsufficientMemory kubelet has insufficient memory available");
      assertThat(condition("DiskPressure")).startsWith("False KubeletHasNoDiskPressure");
      assertThat(condition("Ready")).isEqualTo("False KubeletNotReady node is shutting down");
    }
  }

  @Test
  void reportsFailingLogRotationUntilItWorksAgain() throws IOException {
    NodeLogsFixture logs = new NodeLogsFixture(directory);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      List<String> reported = new ArrayList<>();
      for (boolean reachable : List.of(false, false, false, true)) {
        logs.runtime().setReachable(reachable);
        logs.sync();
        pressureState = new NodePressureState(Set.of(), "", logs.manager().problem());
        reporter(client, events, "10.0.0.1").sync(Map.of());
        reported.add(condition("LogRotationFailing"));
      }
      assertThat(reported.subList(0, 2)).containsOnly("");
      assertThat(reported.get(2))
          .startsWith("True KubeletCannotRotateLogs cannot list the containers");
      assertThat(reported.get(3)).startsWith("False");
    }
  }

  @Test
  void leavesInitializedNodeToCloudControllerManager() throws IOException {
    settings = settings.with("--cloud-provider", "external");
    var nodes = client.resource(Node.class);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1", "fd00::1");
      reporter.sync(Map.of());
      Node node = nodes.get(NODE);
      assertThat(node.getSpec().getProviderID()).isNull();
      assertThat(node.getSpec().getTaints())
          .containsExactly(
              new Taint(
                  "NoSchedule", "node.cloudprovider.kubernetes.io/uninitialized", null, "true"));
      assertThat(node.getMetadata().getAnnotations())
          .containsEntry("alpha.kubernetes.io/provided-node-ip", "10.0.0.1,fd00::1");
      assertThat(node.getStatus().getAddresses()).hasSize(3);

      var addresses =
          List.of(
              new NodeAddress("10.0.0.1", "InternalIP"),
              new NodeAddress("192.0.2.1", "ExternalIP"));
      nodes.mergePatch(NODE, Map.of("spec", Map.of("taints", List.of())));
      nodes.mergePatchStatus(NODE, Map.of("status", Map.of("addresses", addresses)));
      runtime.addImage("a");
      reporter.sync(Map.of());
      for (String id : List.of("fake://first", "fake://second")) {
        settings = settings.with("providerID", id);
        reporter(client, events, "10.0.0.1").sync(Map.of());
      }
      node = nodes.get(NODE);
      assertThat(node.getSpec().getTaints()).isEmpty();
      assertThat(node.getStatus().getAddresses()).isEqualTo(addresses);
      assertThat(new CloudNodeFields(settings.node().cloud(), List.of("10.0.0.1")).conflict(node))
          .startsWith("spec.providerID is fake://first and cannot change");
      CloudSettings cloud = CloudSettings.of("external", "fake://first");
      assertThat(new CloudNodeFields(cloud, List.of("10.0.0.1")).conflict(node)).isEmpty();
      assertThat(new CloudNodeFields(cloud, List.of("192.0.2.1")).conflict(node))
          .contains("set --node-ip");
    }
  }

  /** The API server stores 1000 as 1k, which must not look like a change. */
  @Test
  void doesNotRewriteEqualDeviceCounts() {
    Map<String, Quantity> amounts = Map.of("a.com/b", new Quantity("1k"));
    Node node =
        new NodeBuilder()
            .withNewMetadata()
            .addToAnnotations(DeviceResources.ANNOTATION, "a.com/b")
            .endMetadata()
            .withNewStatus()
            .withCapacity(amounts)
            .withAllocatable(amounts)
            .endStatus()
            .build();
    assertThat(
            ExtendedResourcePatch.of(
                node, Map.of("a.com/b", new DeviceResources.Count(1000, 1000))))
        .isEmpty();
  }

  @Test
  void labelsAndTaintsApplyOnlyToNewNode() throws IOException {
    var nodes = client.resource(Node.class);
    String zone = "topology.kubernetes.io/zone";
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      for (String value : List.of("first", "second")) {
        JsonObject taint = JsonObject.of("key", "gpu", "value", value, "effect", "NoSchedule");
        settings =
            settings
                .with("--node-labels", JsonObject.of("disk", value, zone, value))
                .with("registerWithTaints", JsonArray.of(taint));
        reporter(client, events, "10.0.0.1").sync(Map.of());
      }
    }
    assertThat(nodes.get(NODE).getMetadata().getLabels())
        .containsEntry("disk", "first")
        .as("a standard label is updated, as in Kubernetes")
        .containsEntry(zone, "second");
    assertThat(nodes.get(NODE).getSpec().getTaints())
        .containsExactly(new Taint("NoSchedule", "gpu", null, "first"));
  }

  @Test
  void deletedNodeStaysAwayUntilKubeletRestarts() throws IOException {
    var nodes = client.resource(Node.class);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1");
      reporter.sync(Map.of());
      nodes.delete(NODE, DeleteOptions.DEFAULT);
      for (int i = 0; i < 3; i++) {
        clock.advance(Duration.ofMinutes(6));
        reporter.sync(Map.of());
      }
      assertThat(nodes.find(NODE)).isEmpty();
      assertThat(reporter.node()).isEmpty();

      reporter(client, events, "10.0.0.1").sync(Map.of());
      assertThat(condition("Ready")).startsWith("True");
    }
  }

  @Test
  void withoutRegisterNodeWaitsForNodeAndReportsItsSettings() throws IOException {
    settings =
        KubeletSettings.of(
            JsonObject.of(
                "registerNode", false,
                "maxPods", 25_000L,
                "podsPerCore", 3L,
                "nodeStatusMaxImages", 1L,
                "nodeStatusUpdateFrequency", "4s"));
    List.of("a", "b").forEach(runtime::addImage);
    var nodes = client.resource(Node.class);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1");
      reporter.sync(Map.of());
      assertThat(nodes.find(NODE)).isEmpty();

      nodes.create(new NodeBuilder().withNewMetadata().withName(NODE).endMetadata().build());
      assertThat(reporter.sync(Map.of())).hasSeconds(4);
      assertThat(nodes.get(NODE).getStatus().getImages()).hasSize(1);
      assertThat(nodes.get(NODE).getStatus().getAllocatable().get("pods"))
          .hasToString(Integer.toString(3 * Runtime.getRuntime().availableProcessors()));
      String reported = version();
      clock.advance(Duration.ofSeconds(5));
      reporter.sync(Map.of());
      assertThat(version()).isNotEqualTo(reported);
    }
  }
}
