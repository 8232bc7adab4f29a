package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.orchestrator.apiserver.TenantFixture.read;
import static kontiki.orchestrator.apiserver.TenantFixture.revision;
import static kontiki.orchestrator.apiserver.TenantFixture.secrets;
import static kontiki.orchestrator.apiserver.TenantFixture.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A namespace's past belongs to that namespace. Alice owns a name first, and Bob after her. */
class NamespaceHistoryTest {
  private static final String EXACT = "?resourceVersionMatch=Exact&resourceVersion=";
  private static final String WATCH = "?watch=true&resourceVersion=";
  private static final Storage STORAGE = new MemoryStorage();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static TestClient alice;
  private static TestClient bob;
  private static TenantFixture tenants;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), STORAGE);
    admin = new TestClient(server);
    alice = admin.as("alice");
    bob = admin.as("bob");
    tenants = new TenantFixture(admin);
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  /** Returns the revision at which Alice wrote her Secret. */
  private static long reuse(String namespace) throws Exception {
    tenants.create(namespace, "alice");
    long old = tenants.write(namespace, "db", "old");
    tenants.delete(namespace);
    tenants.create(namespace, "bob");
    tenants.write(namespace, "db", "new");
    return old;
  }

  static String continueToken(long revision, String start) {
    JsonObject token = JsonObject.of("v", "meta.k8s.io/v1", "rv", revision, "start", start);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.toString().getBytes(UTF_8));
  }

  @Test
  void noListReturnsAnEarlierNamespace() throws Exception {
    long old = reuse("lists");
    for (String query :
        List.of(
            EXACT + old,
            EXACT + old + "&fieldSelector=metadata.name%3Ddb",
            "?limit=5&resourceVersion=" + old,
            "?continue=" + continueToken(old, "lists/a"))) {
      assertThat(bob.get(secrets("lists") + query).rejected(410)).contains("did not exist yet");
      bob.delete(secrets("lists") + query).rejected(410);
    }
    assertThat(values(bob.get(secrets("lists") + "?resourceVersion=" + old).ok()))
        .containsExactly("new");
  }

  @Test
  void aWatchExpiresInsteadOfSkippingChangesAndNamesWhereToStart() throws Exception {
    long old = reuse("watches");
    for (String path :
        List.of(
            secrets("watches") + WATCH + (old - 1),
            secrets("watches") + WATCH + old,
            secrets("watches") + WATCH + old + "&labelSelector=value%3Dnew",
            "/api/v1/watch/namespaces/watches/secrets/db?resourceVersion=" + old)) {
      assertThat(read(bob.openWatch(path), 1)).as(path).containsExactly("ERROR 410");
    }
    try (Stream<JsonObject> watch = bob.openWatch(secrets("watches") + WATCH + 1)) {
      String message = watch.findFirst().orElseThrow().stringAt("object", "message");
      String oldest = message.replaceAll(".*\\(|\\)", "");
      assertThat(read(bob.openWatch(secrets("watches") + WATCH + oldest), 1))
          .containsExactly("ADDED new");
    }
  }

  @Test
  void aWatchMayStartBeforeANamespaceWithANewName() throws Exception {
    long before = STORAGE.currentRevision();
    tenants.create("young", "bob");
    tenants.write("young", "db", "new");
    assertThat(read(bob.openWatch(secrets("young") + WATCH + before), 1))
        .containsExactly("ADDED new");
  }

  @Test
  void anOpenWatchClosesBeforeTheNextNamespaceUnlessItsUserReadsClusterWide() throws Exception {
    long created = tenants.create("open", "alice");
    Stream<JsonObject> own = alice.openWatch(secrets("open") + WATCH + created);
    Stream<JsonObject> object =
        alice.openWatch("/api/v1/watch/namespaces/open?resourceVersion=" + created);
    Stream<JsonObject> admins = admin.openWatch(secrets("open") + WATCH + created);
    tenants.write("open", "db", "old");
    tenants.delete("open");
    tenants.create("open", "bob");
    tenants.write("open", "db", "new");

    assertThat(read(own, 3)).containsExactly("ADDED old", "DELETED old");
    assertThat(read(object, 3)).containsExactly("MODIFIED alice", "DELETED alice");
    assertThat(read(admins, 3)).containsExactly("ADDED old", "DELETED old", "ADDED new");
  }

  @Test
  void theNamespaceObjectHasTheSameRule() throws Exception {
    long old = reuse("object");
    String role =
        "{'metadata':{'name':'one'},'rules':[{'apiGroups':[''],'resources':['namespaces'],'resourceNames':['object'],'verbs':['list','watch']}]}";
    admin.post(TenantFixture.RBAC + "/clusterroles", role).ok();
    tenants.bind("/clusterrolebindings", "one", "one", "bob");
    String selector = "&fieldSelector=metadata.name%3Dobject";

    bob.get("/api/v1/namespaces" + EXACT + old + selector).rejected(410);
    for (String path :
        List.of(
            "/api/v1/namespaces" + WATCH + old + selector,
            "/api/v1/watch/namespaces/object?resourceVersion=" + old)) {
      assertThat(read(bob.openWatch(path), 1)).containsExactly("ERROR 410");
    }
    assertThat(
            values(
                bob.get("/api/v1/namespaces" + EXACT + STORAGE.currentRevision() + selector).ok()))
        .containsExactly("bob");
  }

  @Test
  void customResourcesHaveTheSameRule() throws Exception {
    admin
        .post(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            """
            {'metadata':{'name':'keys.example.com'},'spec':{'group':'example.com','scope':'Namespaced',
             'names':{'plural':'keys','kind':'Key'},'versions':[{'name':'v1','served':true,
             'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}
            """)
        .ok();
    String keys = "/apis/example.com/v1/namespaces/custom/keys";
    await().until(() -> admin.get(keys).code() == 200);
    tenants.create("custom", "alice");
    long old =
        revision(
            admin
                .post(keys, "{'apiVersion':'example.com/v1','kind':'Key','metadata':{'name':'a'}}")
                .ok());
    admin.delete(keys).ok();
    tenants.delete("custom");
    tenants.create("custom", "bob");

    bob.get(keys + EXACT + old).rejected(410);
    assertThat(read(bob.openWatch(keys + WATCH + old), 1)).containsExactly("ERROR 410");
  }

  @Test
  void anObjectThatOutlivesItsNamespaceLosesItsEarlierVersions() throws Exception {
    tenants.create("forced", "alice");
    long old = tenants.write("forced", "db", "old");
    tenants.write("forced", "db", "left");
    tenants.deleteWithoutSecrets("forced");
    long created = tenants.create("forced", "bob");

    bob.get(secrets("forced") + EXACT + old).rejected(410);
    assertThat(values(bob.get(secrets("forced") + EXACT + created).ok())).containsExactly("left");
  }

  @Test
  void aRoleBindingThatOutlivesItsNamespaceReadsNoPastButCanAwaitTheNext() throws Exception {
    tenants.create("absent", "bob");
    long old = tenants.write("absent", "db", "old");
    admin.delete(secrets("absent")).ok();
    String key = "/registry/core/namespaces/absent";
    STORAGE.delete(key, STORAGE.get(key).entry().revision());
    admin.awaitCaches();

    bob.get(secrets("absent") + EXACT + old).rejected(410);
    assertThat(read(bob.openWatch(secrets("absent") + WATCH + old), 1))
        .containsExactly("ERROR 410");
    Stream<JsonObject> early =
        bob.openWatch(secrets("absent") + WATCH + revision(bob.get(secrets("absent")).ok()));
    admin.post("/api/v1/namespaces", "{'metadata':{'name':'absent'}}").ok();
    tenants.write("absent", "db", "new");
    assertThat(read(early, 1)).containsExactly("ADDED new");
  }

  @Test
  void clusterWideRightsReadEarlierNamespacesOnlyForTheirResources() throws Exception {
    long old = reuse("wide");
    assertThat(values(admin.get(secrets("wide") + EXACT + old).ok())).containsExactly("old");
    assertThat(values(admin.get("/api/v1/secrets" + EXACT + old).ok())).contains("old");

    tenants.bind("/clusterrolebindings", "carol", "view", "carol");
    tenants.bind("/namespaces/wide/rolebindings", "carol", "cluster-admin", "carol");
    admin.as("carol").get(secrets("wide") + EXACT + old).rejected(410);
  }

  @Test
  void aNewUserReadsTheEarlierValuesOfTheSameNamespaceOnlyWithListOrWatch() throws Exception {
    tenants.create("team", "alice");
    long old = tenants.write("team", "db", "old");
    tenants.write("team", "db", "new");
    admin.patch("/api/v1/namespaces/team", "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").ok();
    tenants.bind("/namespaces/team/rolebindings", "bob", "cluster-admin", "bob");

    assertThat(values(bob.get(secrets("team") + EXACT + old).ok())).containsExactly("old");
    assertThat(
            bob.get(secrets("team") + "/db" + EXACT + old).ok().at("metadata", "labels", "value"))
        .isEqualTo("new");
  }

  /** A class that reads past revisions for a request must ask HistoryScope. */
  @Test
  void onlyReviewedClassesCanReadPastRevisions() throws IOException {
    Pattern pastRead =
        Pattern.compile(
            "\\.cursorAfter\\(|new RangeReader\\(|(?i:stor(age|e))(\\(\\))?\\s*\\.(list|watch)\\(");
    List<String> readers = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (pastRead.matcher(Files.readString(file)).find()) {
          readers.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
    assertThat(readers)
        .containsExactlyInAnyOrder(
            // These serve requests.
            "ApiWatchRequestHandler",
            "HistoryScope",
            "ListPageReader",
            "ObjectReader",
            // This reads for the two classes above.
            "RangeReader",
            // These read for the API server itself.
            "AggregationController",
            "CrdController",
            "EncryptedStorage",
            "EventArchiver",
            "MeasuredStorage",
            "PolicyTypeCheckController",
            "QuotaCompactor",
            "ServiceAllocator",
            "WatchCacheUpdater");
  }
}
