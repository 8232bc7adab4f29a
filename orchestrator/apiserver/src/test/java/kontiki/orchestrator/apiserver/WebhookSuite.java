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
abstract class WebhookSuite {
  static final String GROUP = "/apis/admissionregistration.k8s.io/v1/";
  static final String MUTATING = "MutatingWebhookConfiguration";
  static final String VALIDATING = "ValidatingWebhookConfiguration";
  static final String MAPS = "/api/v1/namespaces/default/configmaps";
  static final String MAP_RULE = rule("''", "configmaps", "'CREATE','UPDATE'");

  @TempDir static Path folder;

  static TestApiServer server;
  static TestClient client;
  static TestHooks hooks;

  @BeforeAll
  static void start() throws Exception {
    ClusterPlan plan =
        ClusterPlan.of(List.of(), List.of(), List.of("127.0.0.1", "hooks.default.svc"));
    PkiDirectory pki = PkiDirectory.create(folder.resolve("pki"), plan, InstantSource.system());
    server = TestApiServer.start(folder, pki, new MemoryStorage());
    client = new TestClient(server);
    hooks = new TestHooks(pki);
    hooks
        .on("/allow", request -> TestHooks.allowed())
        .on("/deny", request -> TestHooks.denied("this webhook denies all requests"))
        .on("/data", WebhookSuite::denyUnwanted)
        .on("/stage-1", request -> stage(request, "mutation-start", "mutation-stage-1"))
        .on("/stage-2", request -> stage(request, "mutation-stage-1", "mutation-stage-2"))
        .onRaw("/never", WebhookSuite::awaitTheEnd);
    client
        .post(
            "/api/v1/namespaces/default/serviceaccounts",
            "{'apiVersion':'v1','kind':'ServiceAccount','metadata':{'name':'default'}}")
        .ok();
  }

  @AfterAll
  static void stop() {
    client.close();
    hooks.close();
    server.close();
  }

  @AfterEach
  void removeConfigurations() throws Exception {
    for (String kind : List.of(MUTATING, VALIDATING)) {
      client.delete(path(kind)).ok();
      awaitKnown(kind);
    }
  }

  /** Blocks without responding until the client times out. */
  private static void awaitTheEnd(HttpExchange exchange) throws InterruptedException {
    CountDownLatch closed = new CountDownLatch(1);
    exchange.onClose(closed::countDown);
    closed.await();
  }

  private static JsonObject denyUnwanted(JsonObject request) {
    JsonObject data = request.objectAt("object", "data");
    return data != null && data.has("webhook-e2e-test")
        ? TestHooks.denied("the configmap contains unwanted key and value")
        : TestHooks.allowed();
  }

  private static JsonObject stage(JsonObject request, String wanted, String added) {
    return request.at("object", "data", wanted) == null
        ? TestHooks.allowed()
        : TestHooks.patched("[{'op':'add','path':'/data/" + added + "','value':'yes'}]");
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
    awaitKnown(kind);
  }

  /** Waits until the server's caches have the latest configuration change. */
  static void awaitKnown(String kind) throws Exception {
    JsonObject newest = client.get(path(kind)).ok();
    client
        .get(path(kind) + "?resourceVersion=" + newest.stringAt("metadata", "resourceVersion"))
        .ok();
  }

  static TestClient.Answer makeMap(String name, String data) throws Exception {
    return client.post(
        MAPS,
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'%s'},'data':{%s}}"
            .formatted(name, data));
  }
}
