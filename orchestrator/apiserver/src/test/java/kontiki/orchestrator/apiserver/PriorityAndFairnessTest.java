package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient.Response;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PriorityAndFairnessTest {
  private static final String GROUP = "/apis/flowcontrol.apiserver.k8s.io/v1";
  private static final String LEVELS = GROUP + "/prioritylevelconfigurations";
  private static final String SCHEMAS = GROUP + "/flowschemas";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(directory);
    // Uses few seats, so that a small burst overloads the server.
    AuthnAuditLimitSettings access = TestApiServer.access(60, AuthenticationSettings.DEFAULT, null);
    server = TestApiServer.start(directory, pki, new MemoryStorage(), access);
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  @Test
  void createsDefaultFlowControlObjects() throws Exception {
    assertThat(names(client.get(LEVELS).ok()))
        .containsExactlyInAnyOrder(
            "catch-all",
            "exempt",
            "global-default",
            "leader-election",
            "node-high",
            "system",
            "workload-high",
            "workload-low");
    assertThat(names(client.get(SCHEMAS).ok())).hasSize(13).contains("probes", "system-nodes");
    JsonObject schema = client.get(SCHEMAS + "/global-default").ok();
    assertThat(schema.ensureObject("status").objects("conditions").getFirst().string("status"))
        .isEqualTo("False");
  }

  private static List<String> names(JsonObject list) {
    return list.objects("items").stream().map(each -> each.stringAt("metadata", "name")).toList();
  }

  @Test
  void responsesIdentifyFlowSchemaAndPriorityLevel() throws Exception {
    HttpResponse<String> response = as("admin", "/api/v1/namespaces");
    assertThat(response.headers().firstValue("x-kubernetes-pf-flowschema-uid"))
        .contains(client.get(SCHEMAS + "/exempt").ok().stringAt("metadata", "uid"));
    assertThat(response.headers().firstValue("x-kubernetes-pf-prioritylevel-uid"))
        .contains(client.get(LEVELS + "/exempt").ok().stringAt("metadata", "uid"));
  }

  private static HttpsClient https(String name) {
    PkiDirectory pki = server.pki();
    return HttpsClient.create(
        TlsIdentity.load(
            pki.certificate(CertificateSet.API_SERVER, name),
            pki.key(CertificateSet.API_SERVER, name),
            pki.caCertificate(CertificateSet.API_SERVER)));
  }

  private static HttpRequest request(String path, String user) {
    HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(server.url() + path));
    return user.isEmpty() ? builder.build() : builder.header("impersonate-user", user).build();
  }

  private static HttpResponse<String> as(String name, String path) throws Exception {
    try (HttpsClient https = https(name)) {
      return https.send(request(path, ""), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void throttlesFloodWithoutBlockingOtherUsers() throws Exception {
    for (int i = 0; i < 100; i++) {
      client.post(
          "/api/v1/namespaces/default/configmaps",
          "{'metadata':{'name':'big-" + i + "'},'data':{'text':'" + "x".repeat(1_000) + "'}}");
    }
    client.post(
        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
        "{'metadata':{'name':'flood'},'roleRef':{'kind':'ClusterRole','name':'view',"
            + "'apiGroup':'rbac.authorization.k8s.io'},'subjects':[{'kind':'Group',"
            + "'name':'system:authenticated','apiGroup':'rbac.authorization.k8s.io'}]}");
    List<CompletableFuture<Integer>> flood = new ArrayList<>();
    List<Long> waits = new ArrayList<>();
    try (HttpsClient floods = https("admin");
        HttpsClient polite = https("admin")) {
      var known =
          polite.send(
              request("/api/v1/namespaces/default", "alice"), HttpResponse.BodyHandlers.ofString());
      assertThat(known.statusCode()).isEqualTo(200);
      String list = "/api/v1/configmaps?labelSelector=none%21%3Dsuch";
      for (int i = 0; i < 400; i++) {
        flood.add(
            floods
                .sendAsync(request(list, "mallory"), HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::statusCode));
      }
      for (int i = 0; i < 51; i++) {
        long since = System.nanoTime();
        int code =
            polite
                .send(
                    request("/api/v1/namespaces/default", "alice"),
                    HttpResponse.BodyHandlers.ofString())
                .statusCode();
        assertThat(code).isEqualTo(200);
        waits.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since));
      }
      List<Integer> codes = flood.stream().map(CompletableFuture::join).distinct().toList();
      System.out.println("flood codes=" + codes + " alice ms=" + waits);
      assertThat(codes).contains(200).isSubsetOf(200, 429);
    }
    String metrics = as("admin", "/metrics").body();
    assertThat(metrics)
        .contains("apiserver_flowcontrol_dispatched_requests_total{flow_schema=\"global-default\"")
        .contains(
            "apiserver_flowcontrol_current_inqueue_requests{flow_schema=\"global-default\","
                + "priority_level=\"global-default\"} 0");
  }

  @Test
  void rejectsInvalidObjects() throws Exception {
    Response response =
        client.post(
            LEVELS,
            "{'metadata':{'name':'odd'},'spec':{'type':'Limited','limited':{'limitResponse':"
                + "{'type':'Queue','queuing':{'queues':2,'handSize':3}}}}}");
    assertThat(response.rejected(422)).contains("spec.limited.limitResponse.queuing.handSize");
  }

  @Test
  void restoresMandatoryObjectsAndKeepsUserChanges(@TempDir Path other) throws Exception {
    PkiDirectory pki = EtcdProcess.createPki(other);
    MemoryStorage storage = new MemoryStorage();
    String shares = "{'spec':{'limited':{'nominalConcurrencyShares':7}}}";
    try (TestApiServer first = TestApiServer.start(other, pki, storage);
        TestClient people = new TestClient(first)) {
      assertThat(people.patch(LEVELS + "/catch-all", "merge-patch", shares).rejected(422))
          .contains("must equal the fixed value");
      people.delete(LEVELS + "/catch-all").ok();
      people.patch(LEVELS + "/system", "merge-patch", shares).ok();
      // The annotation comes first, or the server may restore the spec in between.
      people
          .patch(
              LEVELS + "/node-high",
              "merge-patch",
              "{'metadata':{'annotations':{'apf.kubernetes.io/autoupdate-spec':'false'}}}")
          .ok();
      people.patch(LEVELS + "/node-high", "merge-patch", shares).ok();
      people.delete(SCHEMAS + "/global-default").ok();
    }
    try (TestApiServer second = TestApiServer.start(other, pki, storage);
        TestClient people = new TestClient(second)) {
      assertThat(shares(people, "catch-all")).isEqualTo(5);
      assertThat(shares(people, "system")).isEqualTo(30);
      assertThat(shares(people, "node-high")).isEqualTo(7);
      people.get(SCHEMAS + "/global-default").ok();
    }
  }

  private static Long shares(TestClient people, String level) throws Exception {
    return people
        .get(LEVELS + "/" + level)
        .ok()
        .integerAt("spec", "limited", "nominalConcurrencyShares");
  }
}
