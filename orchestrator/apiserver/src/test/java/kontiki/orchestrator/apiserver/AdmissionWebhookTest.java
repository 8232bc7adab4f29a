package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The Kubernetes conformance tests for admission webhooks, under their upstream names. */
class AdmissionWebhookTest extends WebhookTestBase {
  @Test
  @DisplayName("AdmissionWebhook should include webhook resources in discovery documents")
  void isInDiscovery() throws Exception {
    assertThat(client.get(GROUP).ok().toString())
        .contains("mutatingwebhookconfigurations", "validatingwebhookconfigurations");
  }

  @Test
  @DisplayName("AdmissionWebhook should be able to deny pod and configmap creation")
  void deniesCreateAndUpdate() throws Exception {
    String exempt =
        ",'namespaceSelector':{'matchExpressions':[{'key':'exempt','operator':'DoesNotExist'}]}";
    configure(
        VALIDATING, "deny", webhook("data", webhooks.clientConfig("/data"), MAP_RULE, exempt));
    assertThat(createConfigMap("bad", "'webhook-e2e-test':'disallow'").rejected(403))
        .isEqualTo(
            "admission webhook \"data.hooks.example.com\" denied the request: the configmap"
                + " contains unwanted key and value");
    createConfigMap("good", "'a':'b'").ok();
    String unwanted = "{'data':{'webhook-e2e-test':'disallow'}}";
    client.patch(MAPS + "/good", "merge-patch", unwanted).rejected(403);
    JsonObject good = client.get(MAPS + "/good").ok();
    good.ensureObject("data").put("webhook-e2e-test", "disallow");
    client.put(MAPS + "/good", good).rejected(403);
    client
        .post(
            "/api/v1/namespaces",
            "{'apiVersion':'v1','kind':'Namespace','metadata':{'name':'exempt','labels':{'exempt':'y'}}}")
        .ok();
    client
        .post(
            "/api/v1/namespaces/exempt/configmaps",
            "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'bad'},'data':{'webhook-e2e-test':'x'}}")
        .ok();
  }

  @Test
  @DisplayName("AdmissionWebhook should be able to deny attaching pod")
  void deniesAttach() throws Exception {
    webhooks.on("/attach", request -> TestWebhookServer.denied("attaching to pod is not allowed"));
    configure(
        VALIDATING,
        "attach",
        webhook(
            "attach",
            webhooks.clientConfig("/attach"),
            rule("''", "pods/attach", "'CONNECT'"),
            ""));
    String attach = "/api/v1/namespaces/default/pods/some/attach?container=c&stdin=true";
    assertThat(client.get(attach).rejected(403))
        .isEqualTo(
            "admission webhook \"attach.hooks.example.com\" denied the request: attaching to pod is"
                + " not allowed");
    JsonObject asked = webhooks.requests("/attach").getLast();
    assertThat(asked.string("operation")).isEqualTo("CONNECT");
    assertThat(asked.objectAt("kind").string("kind")).isEqualTo("PodAttachOptions");
    assertThat(asked.objectAt("object"))
        .isEqualTo(
            JsonObject.of(
                "kind", "PodAttachOptions",
                "apiVersion", "v1",
                "stdin", true,
                "container", "c"));
    assertThat(client.get("/api/v1/namespaces/default/pods/some/exec").rejected(404))
        .isEqualTo("pods \"some\" not found");
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate configmap")
  void mutatesInOrder() throws Exception {
    configure(MUTATING, "a", webhook("one", webhooks.clientConfig("//stage-1"), MAP_RULE, ""));
    configure(MUTATING, "b", webhook("two", webhooks.clientConfig("/stage-2"), MAP_RULE, ""));
    JsonObject made = createConfigMap("stages", "'mutation-start':'yes'").ok();
    assertThat(made.objectAt("data").keys())
        .containsExactlyInAnyOrder("mutation-start", "mutation-stage-1", "mutation-stage-2");
    assertThat(client.get(MAPS + "/stages").ok()).isEqualTo(made);
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate pod and apply defaults after mutation")
  void defaultsAfterMutation() throws Exception {
    webhooks.on(
        "/pod",
        request ->
            TestWebhookServer.patched(
                "[{'op':'add','path':'/spec/initContainers','value':[{'name':'added','image':'i','unknown':1}]}]"));
    configure(
        MUTATING,
        "pods",
        webhook("pod", webhooks.clientConfig("/pod"), rule("''", "pods", "'CREATE'"), ""));
    JsonObject pod =
        client
            .post(
                "/api/v1/namespaces/default/pods",
                "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},'spec':{'containers':[{'name':'c','image':'i'}]}}")
            .ok();
    JsonObject added = pod.objectAt("spec").objects("initContainers").getFirst();
    assertThat(added.string("terminationMessagePolicy")).isEqualTo("File");
    assertThat(added.has("unknown")).isFalse();
  }

  @Test
  @DisplayName("AdmissionWebhook should unconditionally reject operations on fail closed webhook")
  void failsClosed() throws Exception {
    String unproven = webhooks.clientConfig("/allow").replaceFirst(",'caBundle':'[^']*'", "");
    configure(VALIDATING, "closed", webhook("closed", unproven, MAP_RULE, ""));
    assertThat(createConfigMap("closed", "").rejected(500))
        .startsWith(
            "Internal error occurred: failed calling webhook \"closed.hooks.example.com\": failed"
                + " to call webhook: Post \"https://127.0.0.1:")
        .contains("/allow?timeout=5s\": ", "not trusted");
  }

  @Test
  @DisplayName("AdmissionWebhook should honor timeout")
  void honorsTimeouts() throws Exception {
    String brief = ",'failurePolicy':'%s'";
    String slow =
        webhook("slow", webhooks.clientConfig("/never"), MAP_RULE, brief.formatted("Fail"));
    configure(VALIDATING, "slow", slow.replace("'timeoutSeconds':5", "'timeoutSeconds':1"));
    long started = System.nanoTime();
    assertThat(createConfigMap("slow", "").rejected(500))
        .contains("/never?timeout=1s", "context deadline exceeded");
    assertThat(System.nanoTime() - started).isLessThan(5_000_000_000L);
    client.delete(path(VALIDATING) + "/slow").ok();
    String open =
        webhook("slow", webhooks.clientConfig("/never"), MAP_RULE, brief.formatted("Ignore"));
    configure(VALIDATING, "open", open.replace("'timeoutSeconds':5", "'timeoutSeconds':1"));
    createConfigMap("slow", "").ok();
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should not be able to mutate or prevent deletion of webhook configuration"
          + " objects")
  void skipsWebhookConfigurations() throws Exception {
    String all = rule("'*'", "*", "'*'");
    configure(VALIDATING, "all", webhook("all", webhooks.clientConfig("/deny"), all, ""));
    configure(MUTATING, "all", webhook("all", webhooks.clientConfig("/deny"), all, ""));
    createConfigMap("none", "").rejected(403);
    client.patch(path(MUTATING) + "/all", "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").ok();
    client.delete(path(MUTATING) + "/all").ok();
    client.delete(path(VALIDATING) + "/all").ok();
  }

  @Test
  @DisplayName("AdmissionWebhook should deny crd creation")
  void deniesCrdCreation() throws Exception {
    String crd = rule("'apiextensions.k8s.io'", "customresourcedefinitions", "'CREATE'");
    configure(VALIDATING, "crd", webhook("crd", webhooks.clientConfig("/deny"), crd, ""));
    client
        .post(
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            "{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'as.e.org'},"
                + "'spec':{'group':'e.org','scope':'Cluster','names':{'plural':'as','kind':'A'},'versions':[{'name':'v1',"
                + "'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}")
        .rejected(403);
  }

  @Test
  @DisplayName("AdmissionWebhook patching/updating a validating webhook should work")
  void updatesValidatingConfiguration() throws Exception {
    configure(
        VALIDATING, "change", webhook("change", webhooks.clientConfig("/deny"), MAP_RULE, ""));
    createConfigMap("change", "").rejected(403);
    JsonObject configuration = client.get(path(VALIDATING) + "/change").ok();
    rules(configuration).put("operations", List.of("UPDATE"));
    client.put(path(VALIDATING) + "/change", configuration).ok();
    awaitCacheSync(VALIDATING);
    createConfigMap("change", "").ok();
    String create = "[{'op':'replace','path':'/webhooks/0/rules/0/operations','value':['CREATE']}]";
    client.patch(path(VALIDATING) + "/change", "json-patch", create).ok();
    awaitCacheSync(VALIDATING);
    createConfigMap("changed", "").rejected(403);
  }

  private static JsonObject rules(JsonObject configuration) {
    return configuration.objects("webhooks").getFirst().objects("rules").getFirst();
  }

  @Test
  @DisplayName("AdmissionWebhook patching/updating a mutating webhook should work")
  void updatesMutatingConfiguration() throws Exception {
    configure(
        MUTATING, "change", webhook("change", webhooks.clientConfig("/stage-1"), MAP_RULE, ""));
    JsonObject configuration = client.get(path(MUTATING) + "/change").ok();
    rules(configuration).put("operations", List.of("UPDATE"));
    client.put(path(MUTATING) + "/change", configuration).ok();
    awaitCacheSync(MUTATING);
    JsonObject left = createConfigMap("left", "'mutation-start':'yes'").ok();
    assertThat(left.objectAt("data").keys()).containsExactly("mutation-start");
    String create = "[{'op':'replace','path':'/webhooks/0/rules/0/operations','value':['CREATE']}]";
    client.patch(path(MUTATING) + "/change", "json-patch", create).ok();
    awaitCacheSync(MUTATING);
    JsonObject changed = createConfigMap("mutated", "'mutation-start':'yes'").ok();
    assertThat(changed.objectAt("data").keys()).contains("mutation-stage-1");
  }

  @Test
  @DisplayName("AdmissionWebhook listing validating webhooks should work")
  void listsValidatingConfigurations() throws Exception {
    for (int i = 0; i < 10; i++) {
      configure(
          VALIDATING, "list" + i, webhook("list", webhooks.clientConfig("/deny"), MAP_RULE, ""));
    }
    String selected = path(VALIDATING) + "?labelSelector=suite%3Dhooks";
    assertThat(client.get(selected).ok().objects("items")).hasSize(10);
    createConfigMap("list", "").rejected(403);
    client.delete(selected).ok();
    awaitCacheSync(VALIDATING);
    createConfigMap("list", "").ok();
  }

  @Test
  @DisplayName("AdmissionWebhook listing mutating webhooks should work")
  void listsMutatingConfigurations() throws Exception {
    for (int i = 0; i < 10; i++) {
      configure(
          MUTATING, "list" + i, webhook("list", webhooks.clientConfig("/stage-1"), MAP_RULE, ""));
    }
    String selected = path(MUTATING) + "?labelSelector=suite%3Dhooks";
    assertThat(client.get(selected).ok().objects("items")).hasSize(10);
    JsonObject mutated = createConfigMap("listed", "'mutation-start':'yes'").ok();
    assertThat(mutated.objectAt("data").keys()).contains("mutation-stage-1");
    client.delete(selected).ok();
    awaitCacheSync(MUTATING);
    JsonObject left = createConfigMap("unlisted", "'mutation-start':'yes'").ok();
    assertThat(left.objectAt("data").keys()).containsExactly("mutation-start");
  }

  @Test
  @DisplayName("AdmissionWebhook should mutate everything except 'skip-me' configmaps")
  void skipsRequestsExcludedByMatchConditions() throws Exception {
    String skip = conditions("object.metadata.name != \\\"skip-me\\\"");
    configure(MUTATING, "skip", webhook("skip", webhooks.clientConfig("/stage-1"), MAP_RULE, skip));
    JsonObject skipped = createConfigMap("skip-me", "'mutation-start':'yes'").ok();
    assertThat(skipped.objectAt("data").keys()).containsExactly("mutation-start");
    JsonObject mutated = createConfigMap("take-me", "'mutation-start':'yes'").ok();
    assertThat(mutated.objectAt("data").keys()).contains("mutation-stage-1");
  }

  private static String conditions(String expression) {
    return ",'matchConditions':[{'name':'condition','expression':'" + expression + "'}]";
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should be able to create and update mutating webhook configurations with"
          + " match conditions")
  void storesMutatingMatchConditions() throws Exception {
    assertConditionsStored(MUTATING);
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should be able to create and update validating webhook configurations with"
          + " match conditions")
  void storesValidatingMatchConditions() throws Exception {
    assertConditionsStored(VALIDATING);
  }

  private static void assertConditionsStored(String kind) throws Exception {
    configure(
        kind,
        "kept",
        webhook("kept", webhooks.clientConfig("/allow"), MAP_RULE, conditions("1 == 1")));
    JsonObject configuration = client.get(path(kind) + "/kept").ok();
    JsonObject webhook = configuration.objects("webhooks").getFirst();
    webhook.objects("matchConditions").getFirst().put("expression", "2 == 2");
    client.put(path(kind) + "/kept", configuration).ok();
    assertThat(client.get(path(kind) + "/kept").ok().toString()).contains("2 == 2");
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should reject mutating webhook configurations with invalid match"
          + " conditions")
  void rejectsMalformedMutatingMatchConditions() throws Exception {
    assertMalformedConditionsRejected(MUTATING);
  }

  @Test
  @DisplayName(
      "AdmissionWebhook should reject validating webhook configurations with invalid match"
          + " conditions")
  void rejectsMalformedValidatingMatchConditions() throws Exception {
    assertMalformedConditionsRejected(VALIDATING);
  }

  private static void assertMalformedConditionsRejected(String kind) throws Exception {
    String bad = webhook("bad", webhooks.clientConfig("/allow"), MAP_RULE, conditions("... ["));
    assertThat(client.post(path(kind), configuration(kind, "bad", bad)).rejected(422))
        .contains("compilation failed");
    client.get(path(kind) + "/bad").rejected(404);
  }
}
