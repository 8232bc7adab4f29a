package kontiki.orchestrator.controllers.objectmetrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.InformerSet;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.memory.MemoryApi;
import kontiki.orchestrator.client.memory.SteppingClock;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.Test;

class ObjectMetricsTest {
  private static final Path FILES = Path.of("src/test/resources/objectmetrics");

  private final SteppingClock clock = new SteppingClock();
  private final Random random = new Random(1);
  private final MemoryApi api = new MemoryApi(clock, random);
  private final ApiClient client = new ApiClient(api);
  private final ControllerSharedInformers cluster =
      new ControllerSharedInformers(new InformerSet(client, clock, random));

  private String page() throws IOException {
    for (Informer<?> informer : cluster.informers().all()) {
      while (informer.poll()) {}
    }
    StringWriter page = new StringWriter();
    new ObjectMetrics(cluster).write(page);
    return page.toString().replaceAll(",uid=\"[^\"]+\"", ",uid=\"UID\"");
  }

  private void create(Object manifest) {
    byte[] json = kontiki.orchestrator.api.tree.Json.write(manifest);
    var object = Json.read(json, GenericKubernetesResource.class);
    ResourceRef ref =
        cluster.informers().all().stream()
            .map(Informer::ref)
            .filter(candidate -> candidate.kind().equals(object.getKind()))
            .findFirst()
            .orElseThrow();
    var resource = client.resource(ref, GenericKubernetesResource.class);
    resource.create(object);
    resource.updateStatus(object);
  }

  private static PodBuilder pod(String name, String cpu) {
    return new PodBuilder()
        .withNewMetadata()
        .withName(name)
        .withNamespace("default")
        .endMetadata()
        .withNewSpec()
        .addNewContainer()
        .withName("app")
        .withNewResources()
        .addToRequests("cpu", new Quantity(cpu, ""))
        .endResources()
        .endContainer()
        .endSpec();
  }

  @Test
  void rendersEveryKind() throws IOException {
    byte[] manifests = Files.readAllBytes(FILES.resolve("objects.yaml"));
    Yaml.parseAll(manifests, JsonLimits.REQUEST).forEach(this::create);

    String page = page();

    Path golden = FILES.resolve("page.txt");
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(golden, page);
    }
    assertThat(page).isEqualTo(Files.readString(golden));
  }

  @Test
  void badObjectsFailAlone() throws IOException {
    PodBuilder manyOwners = pod("many-owners", "2");
    for (int i = 0; i <= Samples.MAX_SERIES; i++) {
      manyOwners
          .editMetadata()
          .addNewOwnerReference()
          .withName("o" + i)
          .withUid("u" + i)
          .endOwnerReference()
          .endMetadata();
    }
    List.of(pod("bad-quantity", "1x"), manyOwners, pod("good", "1"))
        .forEach(pod -> client.resource(Pod.class).create(pod.build()));

    List<String> lines = page().lines().toList();

    assertThat(lines).contains("kontiki_object_metrics_skipped_objects{resource=\"pods\"} 2");
    assertThat(lines).filteredOn(line -> line.startsWith("kube_pod_info")).hasSize(3);
    assertThat(lines)
        .filteredOn(line -> line.startsWith("kube_pod_owner"))
        .hasSize(2)
        .noneMatch(line -> line.contains("many-owners"));
    assertThat(lines)
        .filteredOn(line -> line.startsWith("kube_pod_container_resource_requests"))
        .hasSize(2)
        .noneMatch(line -> line.contains("bad-quantity"));
  }

  @Test
  void truncatesLongLabelValuesBeforeEscaping() {
    String kept = "a".repeat(Samples.MAX_LABEL_VALUE_LENGTH - 1);

    assertThat(Samples.labels("name", kept + "\"more")).isEqualTo("name=\"" + kept + "\\\"\"");
  }

  @Test
  void servesThePageOnlyWhileActive() throws IOException, InterruptedException {
    String page = page();
    AtomicBoolean active = new AtomicBoolean();
    try (TlsServer server =
            TlsServer.builder()
                .listenPlain(new InetSocketAddress("127.0.0.1", 0))
                .http(
                    new ObjectMetricsHandler(() -> Optional.of(cluster).filter(_ -> active.get())))
                .start();
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      URI url = URI.create("http://127.0.0.1:" + server.addresses().getFirst().getPort());
      HttpRequest plain = HttpRequest.newBuilder(url).build();
      HttpResponse<String> inactive = http.send(plain, BodyHandlers.ofString());
      assertThat(inactive.statusCode()).isEqualTo(200);
      assertThat(inactive.body()).isEmpty();

      active.set(true);
      assertThat(http.send(plain, BodyHandlers.ofString()).body()).isEqualTo(page);
      HttpRequest gzip = HttpRequest.newBuilder(url).header("Accept-Encoding", "gzip").build();
      var compressed = http.send(gzip, BodyHandlers.ofInputStream());
      assertThat(compressed.headers().firstValue("content-encoding")).hasValue("gzip");
      try (GZIPInputStream body = new GZIPInputStream(compressed.body())) {
        assertThat(body).hasContent(page);
      }
    }
  }

  @Test
  void countsFailedLists() throws IOException {
    api.faults(
        (_, path) -> path.contains("/pods") ? MemoryApi.Fault.SERVER_ERROR : MemoryApi.Fault.NONE);

    assertThat(page().lines())
        .contains(
            "kube_state_metrics_list_total{resource=\"pods\",result=\"error\"} 1",
            "kube_state_metrics_list_total{resource=\"pods\",result=\"success\"} 0",
            "kube_state_metrics_list_total{resource=\"nodes\",result=\"success\"} 1");
  }
}
