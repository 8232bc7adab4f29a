package kontiki.orchestrator.apiserver.logs;

import static kontiki.orchestrator.apiserver.logs.ScriptedKubelet.line;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.proxying.StreamCopier;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.logs.LogScope;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The route with real RBAC. The kubelets ignore the scope, as a compromised one would. */
class LogSearchRouteTest {
  private static final String ALL = "/logsearch/v1/logs";
  private static final String SHOP = "/logsearch/v1/namespaces/shop/logs";
  private static final String RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static HttpsClient https;
  private static ScriptedKubelet first;
  private static ScriptedKubelet second;
  private static String shop;
  private static String bank;

  @BeforeAll
  static void start() throws Exception {
    String policy =
        "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: "
            + "[{level: Metadata, resources: [{resources: [pods/log]}]}]}";
    AuditConfiguration audit =
        new AuditConfiguration(
            Files.writeString(directory.resolve("policy.yaml"), policy),
            new AuditConfiguration.File(
                directory.resolve("audit.log"),
                1 << 20,
                0,
                Duration.ZERO,
                AuditConfiguration.Mode.BLOCKING),
            null);
    server =
        TestApiServer.start(
            directory,
            EtcdProcess.createPki(directory),
            new MemoryStorage(),
            TestApiServer.access(600, AuthenticationSettings.DEFAULT, audit));
    admin = new TestClient(server);
    https = HttpsClient.create(TestClient.admin(server.pki()));
    first = new ScriptedKubelet(server.pki());
    second = new ScriptedKubelet(server.pki());
    first.register(admin, "first");
    second.register(admin, "second");
    shop = createNamespace("shop");
    bank = createNamespace("bank");
    grant("shop", "alice", "'verbs':['get']");
    grant("shop", "bob", "'verbs':['get'],'resourceNames':['web']");
    grant("shop", "carol", "'verbs':['delete']");
  }

  @AfterAll
  static void stop() {
    https.close();
    admin.close();
    server.close();
    first.close();
    second.close();
  }

  @BeforeEach
  void script() {
    first.sends(
        line(1, "shop", "earlier-uid", "web", "earlier shop"),
        line(2, "shop", shop, "web", "web"),
        line(4, "bank", bank, "vault", "bank"));
    second.sends(line(3, "shop", shop, "db", "db"), line(5, "shop", "", "old", "unknown uid"));
  }

  private static String createNamespace(String name) throws Exception {
    JsonObject created =
        admin.post("/api/v1/namespaces", "{'metadata':{'name':'%s'}}".formatted(name)).ok();
    return created.ensureObject("metadata").string("uid", "");
  }

  private static void grant(String namespace, String user, String rule) throws Exception {
    String role =
        "{'metadata':{'name':'%s'},'rules':[{'apiGroups':[''],'resources':['pods/log'],%s}]}";
    admin.post(RBAC + namespace + "/roles", String.format(role, user, rule)).ok();
    String binding =
        "{'metadata':{'name':'%s'},'subjects':[{'kind':'User','name':'%1$s'}],"
            + "'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'Role','name':'%1$s'}}";
    admin.post(RBAC + namespace + "/rolebindings", String.format(binding, user)).ok();
    // A consistent list returns when the authorizer's caches have the binding.
    admin.get(RBAC + namespace + "/rolebindings").ok();
  }

  /** An empty user is the administrator. */
  private static HttpResponse<InputStream> open(String user, String path) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path));
    return https.send(
        (user.isEmpty() ? request : request.header("impersonate-user", user)).build());
  }

  private static List<String> search(String user, String path) throws Exception {
    HttpResponse<InputStream> response = open(user, path);
    assertThat(response.statusCode()).isEqualTo(200);
    try (InputStream body = response.body()) {
      return LogSearchTest.describeAll(body);
    }
  }

  @Test
  void mergesAllNodesAndNamespacesForAClusterWideReader() throws Exception {
    assertThat(search("", ALL))
        .containsExactly(
            "first: earlier shop",
            "first: web",
            "second: db",
            "first: bank",
            "second: unknown uid");
    assertThat(search("", ALL + "?tailLines=2"))
        .containsExactly("first: bank", "second: unknown uid");
    assertThat(search("", ALL + "?node=second&sinceTime=1970-01-01T00:00:04Z"))
        .containsExactly("second: unknown uid");
  }

  @Test
  void aUserSeesNeitherAnotherNamespaceNorAnEarlierOneWithTheSameName() throws Exception {
    for (String path : List.of(SHOP, ALL)) {
      assertThat(search("alice", path)).containsExactly("first: web", "second: db");
      assertThat(first.requests.remove().scope()).isEqualTo(LogScope.of(Map.of("shop", shop)));
    }
    for (String other : List.of("bank", "missing")) {
      admin.as("alice").get("/logsearch/v1/namespaces/" + other + "/logs").rejected(403);
    }
    assertThat(admin.as("mallory").get(ALL).rejected(403)).doesNotContain("shop", "bank");
    assertThat(first.requests).isEmpty();
  }

  @Test
  void aRightForOnePodCoversOnlyThatPod() throws Exception {
    assertThat(search("bob", SHOP + "?pod=web")).containsExactly("first: web");
    assertThat(search("bob", ALL + "?pod=web")).containsExactly("first: web");
    for (String path : List.of(SHOP, ALL, SHOP + "?pod=db", SHOP + "?labelSelector=a%3Db")) {
      admin.as("bob").get(path).rejected(403);
    }
    admin.as("bob").get(SHOP + "?pod=web&pod=db").rejected(400);
  }

  @Test
  void aClusterWideReaderCanSearchADeletedNamespace() throws Exception {
    first.sends(line(1, "deleted", "uid", "web", "kept"));
    assertThat(search("", "/logsearch/v1/namespaces/deleted/logs")).containsExactly("first: kept");
  }

  @Test
  void auditsTheSearchedNamespacesAndTheImpersonatedUser() throws Exception {
    search("alice", ALL + "?substring=audited");
    assertThat(Files.readAllLines(directory.resolve("audit.log")).stream().map(Json::parseObject))
        .anySatisfy(event -> {
          assertThat(event.string("requestURI")).endsWith("audited");
          assertThat(event.string("stage")).isEqualTo("ResponseStarted");
          assertThat(event.at("impersonatedUser", "username")).isEqualTo("alice");
          assertThat(event.at("annotations", "logsearch.kontiki.io/namespaces")).isEqualTo("shop");
        });
  }

  @Test
  void rejectsAnInvalidQueryBeforeAskingAnyNode() throws Exception {
    assertThat(admin.get(ALL + "?pattern=(").rejected(400)).contains("invalid pattern");
    for (String query : List.of("allNamespaces=true", "node=missing", "sinceSeconds=0")) {
      admin.as("alice").get(SHOP + "?" + query).rejected(400);
    }
    admin.post(SHOP, "{}").rejected(405);
    assertThat(first.requests).isEmpty();
  }

  @Test
  void oneUsersSearchesLeaveRoomForOthers() throws Exception {
    grant("bank", "greedy", "'verbs':['get']");
    List<InputStream> followed = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        followed.add(open("greedy", ALL + "?follow=true&node=second").body());
      }
      assertThat(admin.as("greedy").get(ALL).rejected(429)).contains("at most 8");
      assertThat(search("alice", SHOP)).hasSize(2);
    } finally {
      followed.forEach(StreamCopier::closeQuietly);
    }
  }

  @Test
  void aPurgeNeedsTheDeleteVerbAndNamesNodesThatDidNotConfirm() throws Exception {
    first.handles(exchange -> {
      first.requests.add(NodeLogRequest.parse(exchange.body().readAllBytes()));
      exchange.respond(200, "{\"files\":2,\"bytes\":30}");
    });
    second.handles(exchange -> exchange.respond(500, "disk error"));
    admin.as("alice").delete(SHOP).rejected(403);
    admin.as("carol").delete(ALL).rejected(403);
    admin.as("carol").delete(SHOP + "?substring=secret").rejected(400);
    admin.as("carol").delete(SHOP + "?pod=").rejected(400);
    assertThat(first.requests).isEmpty();

    JsonObject result = admin.as("carol").delete(SHOP + "?pod=web").ok();
    assertThat(first.requests.remove().scope()).isEqualTo(LogScope.of(Map.of("shop", shop)));
    assertThat(result.integer("bytes")).isEqualTo(30);
    assertThat(result.objects("warnings"))
        .extracting(one -> one.string("node"))
        .containsExactly("second");
  }
}
