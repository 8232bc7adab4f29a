package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the event archive and {@code kontiki ctl events} with a real API server. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CtlEventsTest {
  private static final String SEARCH = "/logsearch/v1/namespaces/shop/events";

  @TempDir static Path shared;
  private static PkiDirectory pki;

  @TempDir Path directory;
  private final MemoryStorage storage = new MemoryStorage();
  private TestApiServer server;
  private TestClient admin;

  @BeforeAll
  static void createPki() {
    pki = EtcdProcess.createPki(shared);
  }

  private void start(String... flags) throws Exception {
    server = TestApiServer.withFlags(directory, pki, storage, flags);
    admin = new TestClient(server);
  }

  private String archive() {
    return "--event-archive-dir=" + directory.resolve("events");
  }

  @AfterEach
  void stop() {
    admin.close();
    server.close();
  }

  private void createNamespace(String name) throws Exception {
    admin.post("/api/v1/namespaces", "{'metadata':{'name':'%s'}}".formatted(name)).ok();
  }

  private void record(String namespace, String name, String type, Duration age) throws Exception {
    String event =
        """
        {'metadata':{'name':'%2$s'},'type':'%3$s','reason':'Test','message':'about %2$s','lastTimestamp':'%4$s',
         'involvedObject':{'kind':'Pod','namespace':'%1$s','name':'%2$s'}}\
        """;
    admin
        .post(
            "/api/v1/namespaces/" + namespace + "/events",
            event.formatted(namespace, name, type, Timestamps.seconds(Instant.now().minus(age))))
        .ok();
  }

  /** Records an event and deletes it, as its TTL would. */
  private void recordExpired(String namespace, String name) throws Exception {
    record(namespace, name, "Warning", Duration.ofHours(30));
    admin.delete("/api/v1/namespaces/" + namespace + "/events/" + name).ok();
  }

  private static List<String> names(TestClient.Response response) {
    return response.body().objects("items").stream()
        .map(one -> String.valueOf(one.stringAt("metadata", "name")))
        .toList();
  }

  private void awaitArchived(String name) throws Exception {
    while (!names(admin.get("/logsearch/v1/events")).contains(name)) {
      Thread.yield();
    }
  }

  private int events(Writer text, String flags) throws Exception {
    PrintWriter out = new PrintWriter(text, true);
    return Main.run(
        out,
        out,
        ("ctl events --kubeconfig="
                + server.kubeconfig(CertificateSet.API_SERVER, "admin")
                + " "
                + flags)
            .split(" "));
  }

  private String events(String flags) throws Exception {
    StringWriter text = new StringWriter();
    assertThat(events(text, flags)).as(text.toString()).isZero();
    return text.toString();
  }

  @Test
  void showsLiveAndArchivedEventsAcrossRestarts() throws Exception {
    start(archive());
    createNamespace("shop");
    recordExpired("shop", "expired");
    String huge =
        "{'metadata':{'name':'huge'},'reason':'%s','involvedObject':{'namespace':'shop'}}";
    admin.post("/api/v1/namespaces/shop/events", huge.formatted("x".repeat(40_000))).ok();
    admin.delete("/api/v1/namespaces/shop/events/huge").ok();
    record("shop", "live", "Normal", Duration.ofMinutes(190));
    awaitArchived("live");
    assertThat(admin.text("/metrics")).contains("kontiki_event_archive_dropped_total 1");
    stop();

    start();
    record("shop", "missed", "Normal", Duration.ofHours(10));
    assertThat(events("-n shop --since 48h"))
        .contains("only live events", "Pod/live", "Pod/missed")
        .doesNotContain("Pod/expired");
    stop();

    start(archive());
    awaitArchived("missed");
    try (Stream<Path> files = Files.walk(directory.resolve("events"))) {
      assertThat(
              Files.readAllLines(
                  files
                      .filter(path -> path.toString().endsWith(".ndjson"))
                      .findFirst()
                      .orElseThrow()))
          .hasSize(3);
    }
    assertThat(events("-n shop --since 48h --grep ^Test.Pod/(exp|mis)"))
        .isEqualTo(
            """
            LAST SEEN   TYPE      REASON   OBJECT        MESSAGE
            30h         Warning   Test     Pod/expired   about expired
            10h         Normal    Test     Pod/missed    about missed
            """);
    assertThat(events("-A -o name")).isEqualTo("event/expired\nevent/missed\nevent/live\n");
    assertThat(events("-A -o name --since 5h")).isEqualTo("event/live\n");
    assertThat(events("-A -o name --types warning")).isEqualTo("event/expired\n");
    assertThat(events("-n shop -o name --for pod/expired")).isEqualTo("event/expired\n");
    assertThat(events("-n shop -o name --grep EXPIRED -i -F")).isEqualTo("event/expired\n");
    assertThat(admin.get(SEARCH + "?pattern=%28").rejected(400)).contains("pattern");
    admin.get(SEARCH + "?fieldSelector=metadata.name%3Dlive").rejected(400);
    admin.delete(SEARCH).rejected(404);
  }

  @Test
  void aTenantSeesNeitherOtherNamespacesNorAnEarlierOneOfItsName() throws Exception {
    start(archive(), "--authorization-mode=RBAC");
    createNamespace("other");
    recordExpired("other", "foreign");
    createNamespace("shop");
    recordExpired("shop", "earlier");
    JsonObject deleted = admin.delete("/api/v1/namespaces/shop").ok();
    deleted.ensureObject("spec").remove("finalizers");
    admin.put("/api/v1/namespaces/shop/finalize", deleted).ok();
    createNamespace("shop");
    String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/";
    admin
        .post(
            rbac + "roles",
            "{'metadata':{'name':'r'},'rules':[{'apiGroups':[''],'resources':['events'],'verbs':['list']}]}")
        .ok();
    admin
        .post(
            rbac + "rolebindings",
            "{'metadata':{'name':'r'},'roleRef':{'kind':'Role','name':'r'},'subjects':[{'kind':'User','name':'ann'}]}")
        .ok();
    recordExpired("shop", "own");
    awaitArchived("own");

    assertThat(names(admin.get("/logsearch/v1/events")))
        .containsExactly("foreign", "earlier", "own");
    assertThat(names(admin.as("ann").get(SEARCH))).containsExactly("own");
    assertThat(names(admin.as("ann").get("/logsearch/v1/events"))).containsExactly("own");
    admin.as("ann").get("/logsearch/v1/namespaces/other/events").rejected(403);
    admin.as("bob").get("/logsearch/v1/events").rejected(403);
  }

  @Test
  void doesNotArchiveEventsThatAreEncryptedAtRest() throws Exception {
    Path configuration =
        Files.writeString(
            directory.resolve("encryption.yaml"),
            """
            apiVersion: apiserver.config.k8s.io/v1
            kind: EncryptionConfiguration
            resources:
            - resources: [events]
              providers: [{aesgcm: {keys: [{name: k, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]
            """);
    start(archive(), "--encryption-provider-config=" + configuration);
    record("default", "secret", "Normal", Duration.ZERO);
    assertThat(events("-A")).contains("only live events", "Pod/secret");
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files).noneMatch(path -> path.toString().contains(".ndjson"));
    }
  }

  @Test
  void watchPrintsNewEventsUntilTheOutputIsClosed() throws Exception {
    start();
    record("default", "first", "Normal", Duration.ZERO);
    PipedReader pipe = new PipedReader();
    PipedWriter writer = new PipedWriter(pipe);
    FutureTask<Integer> command =
        new FutureTask<>(() -> events(writer, "-n default -w -o name --types Normal"));
    Thread.ofPlatform().daemon().start(command);
    try (BufferedReader lines = new BufferedReader(pipe)) {
      assertThat(lines.readLine()).isEqualTo("event/first");
      record("default", "filtered", "Warning", Duration.ZERO);
      record("default", "second", "Normal", Duration.ZERO);
      assertThat(lines.readLine()).isEqualTo("event/second");
    }
    record("default", "third", "Normal", Duration.ZERO);
    assertThat(command.get()).isOne();
  }
}
