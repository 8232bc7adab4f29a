package kontiki.orchestrator.apiserver;

import static kontiki.orchestrator.apiserver.NamespaceHistoryTest.continueToken;
import static kontiki.orchestrator.apiserver.TenantFixture.read;
import static kontiki.orchestrator.apiserver.TenantFixture.secrets;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Earlier values of Secrets stay readable as long as in Kubernetes: 5 to 10 minutes. */
class SecretHistoryTest {
  private static final String EXACT = "?resourceVersionMatch=Exact&resourceVersion=";
  private static final String WATCH = "?watch=true&resourceVersion=";
  private static final Storage STORAGE = new MemoryStorage();
  private static final AtomicReference<Instant> NOW = new AtomicReference<>(Instant.EPOCH);

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static TestClient editor;
  private static TenantFixture tenants;

  @BeforeAll
  static void start() throws Exception {
    InstantSource clock = new MonotonicClock.Pair(InstantSource.system(), NOW::get);
    server = TestApiServer.withClock(directory, EtcdProcess.createPki(directory), STORAGE, clock);
    admin = new TestClient(server);
    editor = admin.as("editor");
    tenants = new TenantFixture(admin);
    tenants.bind("/clusterrolebindings", "viewer", "system:aggregate-to-view", "editor");
    tenants.bind("/clusterrolebindings", "editor", "system:aggregate-to-edit", "editor");
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  /** Lets time pass, with the samples that the server takes each minute. */
  private static void passMinutes(int minutes) throws IOException, InterruptedException {
    admin.awaitCaches();
    for (int i = 0; i < minutes; i++) {
      NOW.updateAndGet(now -> now.plus(Duration.ofMinutes(1)));
      admin.get(secrets("default") + EXACT + STORAGE.currentRevision()).ok();
    }
  }

  /** Returns the revision of a Secret that was then changed and deleted. */
  private static long writeAndDelete(String namespace) throws Exception {
    tenants.create(namespace, "owner");
    passMinutes(1);
    long first = tenants.write(namespace, "db", "first");
    tenants.write(namespace, "db", "second");
    admin.delete(secrets(namespace) + "/db").ok();
    return first;
  }

  @Test
  void noRequestReturnsASecretTenMinutesAfterItsDeletion() throws Exception {
    long old = writeAndDelete("shop");
    passMinutes(5);
    assertThat(TenantFixture.values(editor.get(secrets("shop") + EXACT + old).ok()))
        .containsExactly("first");
    assertThat(read(editor.openWatch(secrets("shop") + WATCH + old), 2))
        .containsExactly("MODIFIED second", "DELETED second");

    passMinutes(5);
    for (String collection : List.of(secrets("shop"), "/api/v1/secrets")) {
      for (String query :
          List.of(
              EXACT + old,
              EXACT + old + "&fieldSelector=metadata.name%3Ddb",
              "?limit=5&resourceVersion=" + old)) {
        assertThat(editor.get(collection + query).rejected(410)).contains("kontiki:secret-history");
      }
      TestClient.Response page =
          editor.get(collection + "?continue=" + continueToken(old, "shop/a"));
      page.rejected(410);
      String fresh = page.body().stringAt("metadata", "continue");
      assertThat(TenantFixture.values(editor.get(collection + "?continue=" + fresh).ok()))
          .doesNotContain("first");
      for (long from : new long[] {old - 1, old, old + 1}) {
        assertThat(read(editor.openWatch(collection + WATCH + from), 1))
            .containsExactly("ERROR 410");
      }
    }
    editor.delete(secrets("shop") + EXACT + old).rejected(410);
    editor.get("/api/v1/namespaces/shop/configmaps" + EXACT + old).ok();
  }

  @Test
  void theRoleOpensTheHistoryOfItsNamespace() throws Exception {
    long old = writeAndDelete("granted");
    long other = writeAndDelete("other");
    passMinutes(10);
    tenants.bind("/namespaces/granted/rolebindings", "history", "kontiki:secret-history", "editor");

    assertThat(TenantFixture.values(editor.get(secrets("granted") + EXACT + old).ok()))
        .containsExactly("first");
    assertThat(read(editor.openWatch(secrets("granted") + WATCH + old), 1))
        .containsExactly("MODIFIED second");
    editor.get(secrets("other") + EXACT + other).rejected(410);
    assertThat(TenantFixture.values(admin.get(secrets("other") + EXACT + other).ok()))
        .containsExactly("first");
  }

  @Test
  void aWatchResumesIfItMissedNothingOldAndIsToldWhereToStartOtherwise() throws Exception {
    long old = writeAndDelete("quiet");
    long deleted = STORAGE.currentRevision();
    passMinutes(10);
    tenants.write("quiet", "db", "new");

    assertThat(read(editor.openWatch(secrets("quiet") + WATCH + deleted), 1))
        .containsExactly("ADDED new");
    try (Stream<JsonObject> watch = editor.openWatch(secrets("quiet") + WATCH + old)) {
      String message = watch.findFirst().orElseThrow().stringAt("object", "message");
      String oldest = message.replaceAll(".*\\(|\\)", "");
      assertThat(read(editor.openWatch(secrets("quiet") + WATCH + oldest), 1))
          .containsExactly("ADDED new");
    }
  }

  @Test
  void aRestartOpensNoHistory() throws Exception {
    long old = writeAndDelete("restarted");
    try (TestApiServer next = TestApiServer.start(directory, server.pki(), STORAGE);
        TestClient client = new TestClient(next)) {
      client.as("editor").get(secrets("restarted") + EXACT + old).rejected(410);
    }
  }
}
