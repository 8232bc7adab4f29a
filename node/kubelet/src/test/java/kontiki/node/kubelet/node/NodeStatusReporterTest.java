package kontiki.node.kubelet.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import kontiki.node.cri.fake.FakeRuntime;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.pressure.PressureCondition;
import kontiki.node.kubelet.settings.KubeletSettings;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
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
            KubeletSettings.DEFAULT);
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
      reporter.sync();
      runtime.addImage("a");
      reporter.sync();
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
      reporter.sync();
      runtime.setReachable(false);
      clock.advance(NodeStatusReporter.RUNTIME_GRACE_PERIOD.minusSeconds(1));
      reporter.sync();
      assertThat(condition("Ready")).startsWith("True");

      clock.advance(Duration.ofSeconds(1));
      reporter.sync();
      assertThat(condition("Ready")).startsWith("False KubeletNotReady container runtime is down");

      runtime.setReachable(true);
      reporter.sync();
      assertThat(condition("Ready")).startsWith("True");
    }
  }

  /** Each write notifies every watcher of nodes. */
  @Test
  void reportsStatusOnChangeAndPeriodically() throws IOException {
    List.of("a", "b", "c").forEach(runtime::addImage);
    try (EventRecorder events = new EventRecorder(client, "kubelet", NODE, clock)) {
      NodeStatusReporter reporter = reporter(client, events, "10.0.0.1");
      reporter.sync();
      String registered = version();
      for (int i = 0; i < 10; i++) {
        clock.advance(reporter.sync());
      }
      assertThat(version()).isEqualTo(registered);
      runtime.addImage(
          Image.newBuilder()
              .setId("d")
              .addAllRepoTags(List.of("1", "2", "3", "4", "5", "6"))
              .build());
      reporter.sync();
      assertThat(client.resource(Node.class).get(NODE).getStatus().getImages().getLast().getNames())
          .hasSize(NodeStatusGenerator.MAX_NAMES_PER_IMAGE);
      String another = version();
      assertThat(another).isNotEqualTo(registered);
      clock.advance(KubeletConfig.STATUS_HEARTBEAT.plus(Duration.ofSeconds(1)));
      reporter.sync();
      assertThat(version()).isNotEqualTo(another);

      assertThat(condition("MemoryPressure")).startsWith("False KubeletHasSufficientMemory");
      pressureState =
          new NodePressureState(Set.of(PressureCondition.MEMORY), "node is shutting down");
      reporter.sync();
      assertThat(condition("MemoryPressure"))
          .isEqualTo("True KubeletHasInsufficientMemory kubelet has insufficient memory available");
      assertThat(condition("DiskPressure")).startsWith("False KubeletHasNoDiskPressure");
      assertThat(condition("Ready")).isEqualTo("False KubeletNotReady node is shutting down");
    }
  }
}
