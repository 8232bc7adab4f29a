package kontiki.orchestrator.apiserver;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpExchange;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Base class that runs an API server and a real HTTPS webhook server on loopback. */
abstract class WebhookTestBase {
  static final String GROUP = "/apis/admissionregistration.k8s.io/v1/";
  static final String MUTATING = "MutatingWebhookConfiguration";
  static final String VALIDATING = "ValidatingWebhookConfiguration";
  static final String MAPS = "/api/v1/namespaces/default/configmaps";
  static final String MAP_RULE = rule("''", "configmaps", "'CREATE','UPDATE'");

  @TempDir static Path directory;

  static TestApiServer server;
  static TestClient client;
  static TestWebhookServer webhooks;

  @BeforeAll
  static void start() throws Exception {
    ClusterPlan plan =
        ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1", "hooks.default.svc"));
    PkiDirectory pki = PkiDirectory.create(directory.resolve("pki"), plan, InstantSource.system());
    server = TestApiServer.start(directory, pki, new MemoryStorage());
    client = new TestClient(server);
    webhooks = new TestWebhookServer(pki);
    webhooks
        .on("/allow", request -> TestWebhookServer.allowed())
        .on("/deny", request -> TestWebhookServer.denied("this webhook denies all requests"))
        .on("/data", WebhookTestBase::denyUnwanted)
        .on("/stage-1", request -> stage(request, "mutation-start", "mutation-stage-1"))
        .on("/stage-2", request -> stage(request, "mutation-stage-1", "mutation-stage-2"))
        .onRaw("/never", WebhookTestBase::hang);
    client
        .post(
            "/api/v1/namespaces/default/serviceaccounts",
            "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}")
        .ok();
  }

  @AfterAll
  static void stop() {
    client.close();
    webhooks.close();
    server.close();
  }

  @AfterEach
  void removeConfigurations() throws Exception {
    for (String kind : List.of(MUTATING, VALIDATING)) {
      client.delete(path(kind)).ok();
      awaitCacheSync(kind);
    }
  }

  /** Blocks without responding until the client times out. */
  private static void hang(HttpExchange exchange) throws InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    exchange.onClose(closed::countDown);
    closed.await();
  }

  private static JsonObject denyUnwanted(JsonObject request) {
    JsonObject data = request.objectAt("object", "data");
    return data != null && data.has("webhook-e2e-test")
        ? TestWebhookServer.denied("the configmap contains unwanted key and value")
        : TestWebhookServer.allowed();
  }

  private static JsonObject stage(JsonObject request, String wanted, String added) {
    return request.at("object", "data", wanted) == null
        ? TestWebhookServer.allowed()
        : TestWebhookServer.patched("[{'op':'add','path':'/data/" + added + "','value':'yes'}]");
  }

  static String rule(String group, String resource, String operations) {
    return ("{'operations':[%s],'apiGroups':[%s],'apiVersions':['*'],'resources':['%s']}")
        .formatted(operations, group, resource);
  }

  static String webhook(String name, String at, String rule, String more) {
    return ("{'name':'%s.hooks.example.com','clientConfig':%s,'rules':[%s],'sideEffects':'None',"
            + "'admissionReviewVersions':['v1','v1beta1'],'timeoutSeconds':5%s}")
        .formatted(name, at, rule, more);
  }

  static String path(String kind) {
    return GROUP + kind.toLowerCase(Locale.ROOT) + "s";
  }

  static String configuration(String kind, String name, String... webhooks) {
    return ("{'apiVersion':'admissionregistration.k8s.io/v1','kind':'%s','metadata':{'name':'%s',"
            + "'labels':{'suite':'hooks'}},'webhooks':[%s]}")
        .formatted(kind, name, String.join(",", webhooks));
  }

  /** Creates a webhook configuration and waits until it takes effect. */
  static void configure(String kind, String name, String... webhooks) throws Exception {
    client.post(path(kind), configuration(kind, name, webhooks)).ok();
    awaitCacheSync(kind);
  }

  /** Waits until the server's caches have the latest configuration change. */
  static void awaitCacheSync(String kind) throws Exception {
    JsonObject newest = client.get(path(kind)).ok();
    client
        .get(path(kind) + "?resourceVersion=" + newest.stringAt("metadata", "resourceVersion"))
        .ok();
  }

  static TestClient.Response createConfigMap(String name, String data) throws Exception {
    return client.post(
        MAPS,
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'},'data':{%s}}"
            .formatted(name, data));
  }
}
