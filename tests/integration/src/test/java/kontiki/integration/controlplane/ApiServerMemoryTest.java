package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends generated requests to an API server with a heap of 256 MiB. It must respond to each, and a
 * refused request must change nothing. {@code -Dmemory.seconds=N} makes the run longer.
 */
class ApiServerMemoryTest {
  private static final int CLIENTS = 12;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<Integer> EXPECTED_CODES =
      List.of(200, 201, 400, 403, 404, 406, 409, 413, 422, 429, 507);

  private final long seed = Long.getLong("seed", 1);
  private final Map<Integer, Integer> countByCode = new ConcurrentSkipListMap<>();

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void respondsToRequestsOfAnySize(@TempDir Path directory) throws Exception {
    System.out.println("seed=" + seed);
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki));
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      plane.startApiServer();
      createNamespacesAndCrd(plane);
      long endNanos =
          System.nanoTime() + Duration.ofSeconds(Long.getLong("memory.seconds", 20)).toNanos();
      List<Callable<Boolean>> clients =
          IntStream.range(0, CLIENTS)
              .<Callable<Boolean>>mapToObj(i ->
                  () -> {
                    var generator =
                        new SizedRequestGenerator(new Random(seed * CLIENTS + i), "n" + i);
                    var client = new Client(https, plane.client.server());
                    while (System.nanoTime() - endNanos < 0) {
                      countByCode.merge(client.check(generator.next()), 1, Integer::sum);
                    }
                    return true;
                  })
              .toList();

      List<Future<Boolean>> results = threads.invokeAll(clients);

      assertThat(plane.logLinesWith("OutOfMemoryError")).isEmpty();
      for (Future<Boolean> client : results) {
        assertThat(client.get()).isTrue();
      }

      System.out.println("responses=" + countByCode);
      assertThat(countByCode).containsKey(201);
      assertThat(plane.client.get("/readyz")).asString(UTF_8).isEqualTo("ok");
    }
  }

  /** The objects have 29 MB of JSON, and decoded all at once they would need more than the heap. */
  @Test
  void printsATableOfCustomResourcesThatDoNotFitInTheHeapTogether(@TempDir Path directory)
      throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki))) {
      plane.startApiServer();
      createNamespacesAndCrd(plane);
      var client = new Client(https, plane.client.server());
      String spec = "[" + "\"a\",".repeat(20_000) + "{}]";
      for (int i = 0; i < 30 * CLIENTS; i++) {
        assertThat(client.check(createNote(i, spec))).isIn(201, 403);
      }
      assertThat(client.check(listNotes("application/json;as=Table;v=v1;g=meta.k8s.io")))
          .isEqualTo(200);
    }
  }

  /** Each list would need three copies of the 90 MB if it loaded them from the datastore. */
  @Test
  void listsLargeObjectsWhileTheCacheIsBehindTheDatastore(@TempDir Path directory)
      throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki))) {
      plane.startApiServer();
      createNamespacesAndCrd(plane);
      var client = new Client(https, plane.client.server());
      for (int i = 0; i < 90; i++) {
        assertThat(client.check(createNote(i, '"' + "a".repeat(1_000_000) + '"'))).isEqualTo(201);
      }
      // The cache gets no event for this key, so it does not reach the datastore's revision.
      try (EtcdStorage store =
          EtcdProcess.connect(List.of(URI.create(plane.storeUrl())), plane.pki)) {
        assertThat(store.create("/other", new byte[1], 0))
            .isInstanceOf(Storage.WriteResult.Written.class);
      }
      assertThat(client.check(listNotes("application/json"))).isEqualTo(200);
      assertThat(plane.logLinesWith("OutOfMemoryError")).isEmpty();
    }
  }

  /** Kubernetes' limit on copied bytes would stop this patch only after a million objects. */
  @Test
  void refusesAJsonPatchBeforeItsCopiesFillTheHeap(@TempDir Path directory) throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki))) {
      plane.startApiServer();
      createNamespacesAndCrd(plane);
      var client = new Client(https, plane.client.server());
      var note = createNote(0, "[{}]");
      assertThat(client.check(note)).isEqualTo(201);
      String copy = "{\"op\": \"copy\", \"from\": \"/spec\", \"path\": \"/spec/-\"}";
      byte[] doublings = ("[" + (copy + ",").repeat(22) + copy + "]").getBytes(UTF_8);
      var patch =
          new SizedRequestGenerator.Request(
              "PATCH", note.object, note.object, "application/json-patch+json", doublings);
      assertThat(client.check(patch)).isEqualTo(413);
    }
  }

  private static SizedRequestGenerator.Request createNote(int number, String spec) {
    String notes = "/apis/example.com/v1/namespaces/n%d/notes".formatted(number % CLIENTS);
    String note =
        """
        {"apiVersion": "example.com/v1", "kind": "Note", "metadata": {"name": "o%d"}, "spec": %s}
        """
            .formatted(number, spec);
    return new SizedRequestGenerator.Request(
        "POST", notes, notes + "/o" + number, "application/json", note.getBytes(UTF_8));
  }

  private static SizedRequestGenerator.Request listNotes(String mediaType) {
    return new SizedRequestGenerator.Request(
        "GET", "/apis/example.com/v1/notes", "/api/v1/namespaces/n0", mediaType, new byte[0]);
  }

  private static void createNamespacesAndCrd(LoopbackControlPlane plane)
      throws InterruptedException {
    for (int i = 0; i < CLIENTS; i++) {
      plane
          .client
          .resource(Namespace.class)
          .create(LoopbackControlPlane.parse(Namespace.class, "{metadata: {name: n" + i + "}}"));
      plane
          .client
          .resource(ServiceAccount.class)
          .inNamespace("n" + i)
          .create(LoopbackControlPlane.parse(ServiceAccount.class, "{metadata: {name: default}}"));
    }
    String crd =
        """
        {metadata: {name: notes.example.com}, spec: {group: example.com, scope: Namespaced,
          names: {kind: Note, plural: notes}, versions: [{name: v1, served: true, storage: true,
          schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}
        """;
    plane
        .client
        .resource(CustomResourceDefinition.class)
        .create(LoopbackControlPlane.parse(CustomResourceDefinition.class, crd));
    FederationCluster.await(
        "the CRD", () -> plane.client.get("/apis/example.com/v1/notes").length > 0);
  }

  private record Client(HttpsClient https, String server) {
    /** Returns the response's status code. */
    int check(SizedRequestGenerator.Request request) throws IOException, InterruptedException {
      String before = resourceVersion(request.object);
      HttpResponse<InputStream> response =
          https.send(
              newRequest(request.path)
                  .header(
                      request.method.equals("GET") ? "accept" : "content-type", request.mediaType)
                  .method(request.method, HttpRequest.BodyPublishers.ofByteArray(request.body))
                  .build());
      String start;
      try (InputStream body = response.body()) {
        start = new String(body.readNBytes(500), UTF_8);
        body.transferTo(OutputStream.nullOutputStream());
      }
      assertThat(response.statusCode()).as("%s got %s", request, start).isIn(EXPECTED_CODES);
      if (response.statusCode() >= 400) {
        assertThat(resourceVersion(request.object))
            .as("%s got %s", request, start)
            .isEqualTo(before);
      }
      return response.statusCode();
    }

    /** Returns an empty string if the object does not exist. */
    private String resourceVersion(String path) throws IOException, InterruptedException {
      HttpResponse<byte[]> response =
          https.send(newRequest(path).build(), HttpResponse.BodyHandlers.ofByteArray());
      assertThat(response.statusCode())
          .as(() -> path + " got " + new String(response.body(), UTF_8))
          .isIn(200, 404);
      return response.statusCode() == 404
          ? ""
          : Json.parseObject(response.body(), JsonLimits.TRUSTED)
              .stringOrEmpty("metadata", "resourceVersion");
    }

    private HttpRequest.Builder newRequest(String path) {
      return HttpRequest.newBuilder(URI.create(server + path)).timeout(TIMEOUT);
    }
  }
}
