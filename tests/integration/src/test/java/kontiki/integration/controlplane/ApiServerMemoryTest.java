package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.integration.controlplane.SizedRequestGenerator.PAST_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import kontiki.integration.controlplane.UnreadRequests.Burst;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.EtcdStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sends generated requests to an API server with a heap of 256 MiB. It must respond to each, and a
 * refused request must change nothing. {@code -Dmemory.seconds=N} makes the run longer.
 */
class ApiServerMemoryTest {
  private static final int CLIENTS = 12;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final List<Integer> EXPECTED_CODES =
      List.of(200, 201, 400, 403, 404, 406, 409, 410, 413, 422, 429, 507);

  private static final int REQUESTS_PER_BURST = 40;
  private static final int MAX_FAILURES = 100;
  private static final Pattern REFUSAL = Pattern.compile("TooManyRequests|NotFound");

  /** In place of a status code: the server aborted a list, whose objects had changed too much. */
  private static final int ABORTED = 0;

  private final long seed = Long.getLong("seed", 1);
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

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
                    sendUntil(endNanos, generator, plane, https);
                    return true;
                  })
              .toList();

      List<Future<Boolean>> results = threads.invokeAll(clients);

      System.out.println("responses=" + counts);
      assertThat(plane.logLinesWith("MemoryError")).isEmpty();
      for (Future<Boolean> client : results) {
        assertThat(client.get()).isTrue();
      }

      assertThat(failures).isEmpty();
      assertThat(counts).containsKey("201");
      assertThat(plane.client.get("/readyz")).asString(UTF_8).isEqualTo("ok");
    }
  }

  /** Leaves each burst of reads unread while it sends some other requests. */
  private void sendUntil(
      long endNanos, SizedRequestGenerator generator, LoopbackControlPlane plane, HttpsClient https)
      throws InterruptedException {
    var client = new Client(https, plane.client.server());
    TlsIdentity identity = TestClient.admin(plane.pki);
    for (int round = 0; System.nanoTime() - endNanos < 0; round++) {
      Burst burst = generator.nextBurst();
      try (var unread =
          round % 5 == 4
              ? UnreadRequests.overHttp1(identity, client.server, burst)
              : UnreadRequests.overHttp2(identity, client.server, burst)) {
        assertThat(unread.refusals).allMatch(REFUSAL.asPredicate());
        counts.merge("unread", burst.count(), Integer::sum);
        counts.merge("unread-refused", unread.refusals.size(), Integer::sum);
        for (int i = 0; i < REQUESTS_PER_BURST && System.nanoTime() - endNanos < 0; i++) {
          int code = client.check(generator.next());
          counts.merge(code == ABORTED ? "aborted" : Integer.toString(code), 1, Integer::sum);
        }
      } catch (AssertionError | IOException e) {
        // A long run goes on, and reports all unexpected responses at its end.
        failures.add(burst + ": " + e);
        System.out.println("failed: " + burst + ": " + e);
        assertThat(failures).hasSizeLessThan(MAX_FAILURES);
      }
    }
  }

  /** Each burst would need more than the heap, or than the direct memory, which is as large. */
  @ParameterizedTest
  @CsvSource({
    "/api/v1/namespaces/n0/configmaps/o0, application/json, 400",
    "/api/v1/configmaps, application/yaml, 200",
    "/api/v1/configmaps?watch=1, application/vnd.kubernetes.protobuf, 300",
    "/api/v1/configmaps?watch=1, application/json, 500",
    "/api/v1/configmaps?resourceVersionMatch=Exact&resourceVersion=PAST, application/json, 50"
  })
  void servesOthersWhileClientsDoNotRead(
      String path, String accept, int count, @TempDir Path directory) throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki))) {
      plane.startApiServer();
      createNamespacesAndCrd(plane);
      var client = new Client(https, plane.client.server());
      for (int i = 0; i < CLIENTS; i++) {
        assertThat(client.check(createConfigMap(i))).isEqualTo(201);
      }
      String past = client.version(createConfigMap(CLIENTS - 1).object);
      for (int i = 3; i < CLIENTS; i++) {
        assertThat(client.check(delete(createConfigMap(i)))).isEqualTo(200);
      }
      TlsIdentity identity = TestClient.admin(plane.pki);
      var first = new Burst("first", path.replace(PAST_VERSION, past), accept, count);
      var second = new Burst("second", first.path(), accept, count);
      var controller = new Burst("system:kube-scheduler", "/api/v1/configmaps?watch=1", "*/*", 1);

      try (var _ = UnreadRequests.overHttp1(identity, client.server, first);
          var a = UnreadRequests.overHttp2(identity, client.server, first);
          var b = UnreadRequests.overHttp2(identity, client.server, second);
          var own = UnreadRequests.overHttp2(identity, client.server, controller)) {
        assertThat(List.of(a, b))
            .flatMap(each -> each.refusals)
            .allMatch(text -> text.toString().contains("TooManyRequests"));
        assertThat(own.refusals).isEmpty();
        assertThat(client.version(createConfigMap(0).object)).isNotEmpty();
        assertThat(client.check(delete(createConfigMap(0)))).isEqualTo(200);
      } finally {
        assertThat(plane.logLinesWith("MemoryError")).isEmpty();
      }
    }
  }

  @Test
  void refusesTheWatchesOfOneUserBeforeTheyFillTheHeap(@TempDir Path directory) throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty())) {
      plane.startApiServer();
      TlsIdentity identity = TestClient.admin(plane.pki);
      String server = plane.client.server();
      String path = "/api/v1/secrets?watch=1";
      try (var many = UnreadRequests.overHttp2(identity, server, new Burst("a", path, "*/*", 900));
          var few = UnreadRequests.overHttp2(identity, server, new Burst("b", path, "*/*", 100));
          var own =
              UnreadRequests.overHttp2(
                  identity, server, new Burst("system:kube-scheduler", path, "*/*", 900))) {
        assertThat(many.refusals)
            .hasSizeBetween(400, 600)
            .allMatch(text -> text.contains("no memory for more watches"));
        assertThat(few.refusals).isEmpty();
        assertThat(own.refusals).isEmpty();
      }
      FederationCluster.await(
          "the watches to close",
          () -> {
            try (var again =
                UnreadRequests.overHttp2(identity, server, new Burst("a", path, "*/*", 100))) {
              return again.refusals.isEmpty();
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  @ParameterizedTest
  @CsvSource({"PATTERNS, 10", "VERSIONS, 250"})
  void refusesCrdsBeforeTheirCompiledFormsFillTheHeap(
      CompiledObjects shape, int parts, @TempDir Path directory) throws Exception {
    try (LoopbackControlPlane plane = new LoopbackControlPlane(directory, Optional.empty());
        HttpsClient https = HttpsClient.create(TestClient.admin(plane.pki))) {
      plane.startApiServer();
      var client = new Client(https, plane.client.server());
      List<Integer> codes = new ArrayList<>();
      for (int i = 0; i < 40 && !codes.contains(507); i++) {
        codes.add(client.check(shape.create("c" + i, parts)));
      }
      assertThat(codes).containsOnly(201, 507);
      assertThat(plane.client.get("/openapi/v2")).isNotEmpty();
      assertThat(client.check(delete(shape.create("c0", parts)))).isEqualTo(200);
      assertThat(plane.logLinesWith("MemoryError")).isEmpty();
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
  void refusesSmallRequestsBeforeTheirCopiesOrErrorsFillTheHeap(@TempDir Path directory)
      throws Exception {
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

      // With all of its 73,200 errors, the response would exceed the memory for unread responses.
      String roles = "/apis/rbac.authorization.k8s.io/v1/namespaces/n0/roles";
      String role =
          "{\"metadata\": {\"name\": \"r\"}, \"rules\": [" + "{},".repeat(24_399) + "{}]}";
      var create =
          new SizedRequestGenerator.Request(
              "POST", roles, roles + "/r", "application/json", role.getBytes(UTF_8));
      assertThat(client.check(create)).isEqualTo(422);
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

  private static SizedRequestGenerator.Request createConfigMap(int number) {
    String maps = "/api/v1/namespaces/n%d/configmaps".formatted(number);
    String map =
        """
        {"metadata": {"name": "o%d"}, "data": {"a": "%s"}}
        """
            .formatted(number, "a".repeat(1_000_000));
    return new SizedRequestGenerator.Request(
        "POST", maps, maps + "/o" + number, "application/json", map.getBytes(UTF_8));
  }

  private static SizedRequestGenerator.Request delete(SizedRequestGenerator.Request create) {
    return new SizedRequestGenerator.Request(
        "DELETE", create.object, create.object, "application/json", new byte[0]);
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

  private record Client(HttpsClient https, String server, List<String> seenVersions) {
    Client(HttpsClient https, String server) {
      this(https, server, new ArrayList<>(List.of("1")));
    }

    /** Returns the response's status code. */
    int check(SizedRequestGenerator.Request request) throws IOException, InterruptedException {
      String before = version(request.object);
      String past = seenVersions.get(seenVersions.size() * 9 / 10);
      HttpResponse<InputStream> response =
          https.send(
              newRequest(request.path.replace(PAST_VERSION, past))
                  .header(
                      request.method.equals("GET") ? "accept" : "content-type", request.mediaType)
                  .method(request.method, HttpRequest.BodyPublishers.ofByteArray(request.body))
                  .build());
      String start;
      try (InputStream body = response.body()) {
        start = new String(body.readNBytes(500), UTF_8);
        body.transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        assertThat(request.method).as("%s failed with %s", request, e).isEqualTo("GET");
        return ABORTED;
      }
      assertThat(response.statusCode()).as("%s got %s", request, start).isIn(EXPECTED_CODES);
      if (response.statusCode() >= 400) {
        // A CRD disappears some time after its deletion.
        assertThat(version(request.object))
            .as("%s got %s", request, start)
            .isIn(before, before.startsWith("deleted") ? "" : before);
      }
      return response.statusCode();
    }

    /**
     * Returns the resource version, or an empty string if the object does not exist. The server
     * itself writes the status of CRDs and policies, so for them it returns the generation.
     */
    private String version(String path) throws IOException, InterruptedException {
      HttpResponse<byte[]> response =
          https.send(newRequest(path).build(), HttpResponse.BodyHandlers.ofByteArray());
      // The server may refuse this read like any other, but it must serve one of the next.
      for (int retry = 0; retry < 3 && response.statusCode() == 429; retry++) {
        response = https.send(newRequest(path).build(), HttpResponse.BodyHandlers.ofByteArray());
      }
      byte[] body = response.body();
      assertThat(response.statusCode())
          .as(() -> path + " got " + new String(body, UTF_8))
          .isIn(200, 404);
      if (response.statusCode() == 404) {
        return "";
      }
      JsonObject metadata = Json.parseObject(body, JsonLimits.TRUSTED).objectOrEmpty("metadata");
      if (path.contains("/namespaces/")) {
        seenVersions.add(metadata.string("resourceVersion", ""));
        return seenVersions.getLast();
      }
      return (metadata.has("deletionTimestamp") ? "deleted " : "") + metadata.get("generation");
    }

    private HttpRequest.Builder newRequest(String path) {
      return HttpRequest.newBuilder(URI.create(server + path)).timeout(TIMEOUT);
    }
  }
}
