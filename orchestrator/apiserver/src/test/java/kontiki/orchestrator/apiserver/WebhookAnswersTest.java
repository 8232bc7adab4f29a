package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.Test;

/**
 * Tests the requests sent to webhooks and the handling of their responses, including invalid ones.
 */
class WebhookAnswersTest extends WebhookSuite {
  @Test
  void isAskedAgainWhereItWantsTo() throws Exception {
    String again = ",'reinvocationPolicy':'IfNeeded'";
    configure(MUTATING, "a", webhook("two", hooks.at("/stage-2"), MAP_RULE, again));
    configure(MUTATING, "b", webhook("one", hooks.at("/stage-1"), MAP_RULE, ""));
    int before = hooks.asked("/stage-1").size();
    JsonObject made = makeMap("again", "'mutation-start':'yes'").ok();
    assertThat(made.objectAt("data").keys()).contains("mutation-stage-1", "mutation-stage-2");
    assertThat(hooks.asked("/stage-1")).hasSize(before + 1);
  }

  @Test
  void theQuestionSaysWhatKubernetesSays() throws Exception {
    configure(VALIDATING, "seen", webhook("seen", hooks.at("/allow"), MAP_RULE, ""));
    int before = hooks.asked("/allow").size();
    JsonObject made = makeMap("seen", "'a':'b'").ok();
    JsonObject request = hooks.asked("/allow").get(before);
    assertThat(request.string("operation")).isEqualTo("CREATE");
    assertThat(request.string("name") + request.string("namespace")).isEqualTo("seendefault");
    assertThat(request.stringAt("resource", "resource")).isEqualTo("configmaps");
    assertThat(request.stringAt("requestKind", "kind")).isEqualTo("ConfigMap");
    assertThat(request.stringAt("userInfo", "username")).isEqualTo("kubernetes-admin");
    assertThat(request.stringAt("options", "kind")).isEqualTo("CreateOptions");
    assertThat(request.bool("dryRun")).isFalse();
    assertThat(request.objectAt("object", "data")).isEqualTo(made.objectAt("data"));
    assertThat(request.get("oldObject")).isNull();
  }

  @Test
  void warningsAndCodesArePassedOn() throws Exception {
    hooks.on(
        "/warn",
        request ->
            TestHooks.allowed()
                .put("warnings", List.of("think again"))
                .put("auditAnnotations", JsonObject.of("why", "a test")));
    configure(VALIDATING, "warn", webhook("warn", hooks.at("/warn"), MAP_RULE, ""));
    assertThat(makeMap("warn", "").warnings()).contains("think again");
    hooks.on(
        "/warn",
        request ->
            JsonObject.of("allowed", false, "status", JsonObject.of("code", 418, "reason", "Tea")));
    assertThat(makeMap("warned", "").refused(418)).endsWith("denied the request: Tea");
  }

  @Test
  void unusableAnswersAreFailures() throws Exception {
    configure(VALIDATING, "odd", webhook("odd", hooks.at("/odd"), MAP_RULE, ""));
    hooks.onRaw("/odd", exchange -> exchange.respond(200, "hello"));
    assertThat(makeMap("odd", "").refused(500)).contains("cannot parse the response");
    hooks.onRaw("/odd", exchange -> exchange.respond(503, "busy"));
    assertThat(makeMap("odd", "").refused(500))
        .contains("the server responded with status 503", "busy");
    hooks.onRaw("/odd", exchange -> exchange.respond(200, "{\"response\":{\"allowed\":true}}"));
    assertThat(makeMap("odd", "").refused(500)).contains("received invalid webhook response");
    byte[] endless = new byte[64 << 10];
    hooks.onRaw(
        "/odd",
        exchange -> {
          try (var out = exchange.stream(200, Headers.empty())) {
            for (int i = 0; i < 200; i++) {
              out.write(endless);
            }
          }
        });
    assertThat(makeMap("odd", "").refused(500)).contains("exceeds");
  }

  @Test
  void aServiceMustProveItsName() throws Exception {
    for (String name : List.of("hooks", "other")) {
      client
          .post(
              "/api/v1/namespaces/default/services",
              "{'apiVersion':'v1','kind':'Service','metadata':{'name':'%s'},'spec':{'type':'ExternalName','externalName':'localhost'}}"
                  .formatted(name))
          .ok();
    }
    String service =
        "{'service':{'name':'%s','namespace':'default','port':%d,'path':'/deny'},'caBundle':'%s'}";
    configure(
        VALIDATING,
        "service",
        webhook("svc", service.formatted("hooks", hooks.port(), hooks.bundle()), MAP_RULE, ""));
    assertThat(makeMap("service", "").refused(403)).contains("denies all requests");
    client.delete(path(VALIDATING) + "/service").ok();
    configure(
        VALIDATING,
        "service",
        webhook("svc", service.formatted("other", hooks.port(), hooks.bundle()), MAP_RULE, ""));
    assertThat(makeMap("service", "").refused(500))
        .contains("Post \"https://other.default.svc:", "not valid for any of [other.default.svc]");
    client.delete(path(VALIDATING) + "/service").ok();
    configure(
        VALIDATING,
        "service",
        webhook("svc", service.formatted("absent", hooks.port(), hooks.bundle()), MAP_RULE, ""));
    assertThat(makeMap("service", "").refused(500)).contains("service \"absent\" not found");
  }

  @Test
  void aDryRunOnlyAsksWhoHasNoSideEffects() throws Exception {
    configure(VALIDATING, "dry", webhook("dry", hooks.at("/allow"), MAP_RULE, ""));
    int before = hooks.asked("/allow").size();
    client
        .post(
            MAPS + "?dryRun=All",
            "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'dry'}}")
        .ok();
    assertThat(hooks.asked("/allow").get(before).bool("dryRun")).isTrue();
    client.get(MAPS + "/dry").refused(404);
  }

  @Test
  void equivalentVersionsAreConverted() throws Exception {
    String old =
        "{'operations':['CREATE'],'apiGroups':['autoscaling'],'apiVersions':['v1'],'resources':['horizontalpodautoscalers']}";
    configure(VALIDATING, "hpa", webhook("hpa", hooks.at("/allow"), old, ""));
    int before = hooks.asked("/allow").size();
    client
        .post(
            "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
            "{'apiVersion':'autoscaling/v2','kind':'HorizontalPodAutoscaler','metadata':{'name':'h'},"
                + "'spec':{'maxReplicas':3,'scaleTargetRef':{'apiVersion':'apps/v1','kind':'Deployment','name':'d'}}}")
        .ok();
    JsonObject request = hooks.asked("/allow").get(before);
    assertThat(request.stringAt("object", "apiVersion")).isEqualTo("autoscaling/v1");
    assertThat(request.stringAt("kind", "version") + request.stringAt("requestKind", "version"))
        .isEqualTo("v1v2");
  }

  @Test
  void aBindingIsShownAsOne() throws Exception {
    String pods = "/api/v1/namespaces/default/pods";
    client
        .post(
            pods,
            "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'b'},'spec':{'containers':[{'name':'c','image':'i'}]}}")
        .ok();
    String rule = rule("''", "pods/binding", "'CREATE'");
    configure(VALIDATING, "bind", webhook("bind", hooks.at("/deny"), rule, ""));
    int before = hooks.asked("/deny").size();
    client
        .post(
            pods + "/b/binding",
            "{'apiVersion':'v1','kind':'Binding','metadata':{'name':'b'},'target':{'kind':'Node','name':'kn1'}}")
        .refused(403);
    JsonObject request = hooks.asked("/deny").get(before);
    assertThat(request.stringAt("kind", "kind")).isEqualTo("Binding");
    assertThat(request.stringAt("object", "target", "name")).isEqualTo("kn1");
  }

  @Test
  void ownWritesOfTheServerAskNobody() throws Exception {
    String all = rule("'*'", "*/*", "'*'");
    configure(VALIDATING, "all", webhook("all", hooks.at("/deny"), all, ""));
    String definition =
        "{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'as.e.org'},"
            + "'spec':{'group':'e.org','scope':'Cluster','names':{'plural':'as','kind':'A'},'versions':[{'name':'v1',"
            + "'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object'}}}]}}";
    String crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    client.post(crds, definition).refused(403);
    client.delete(path(VALIDATING) + "/all").ok();
    awaitKnown(VALIDATING);
    String status = rule("'*'", "*/status", "'*'");
    configure(VALIDATING, "status", webhook("all", hooks.at("/deny"), status, ""));
    client.post(crds, definition).ok();
    client.await(crds, event -> event.toString().contains("\"InitialNamesAccepted\""));
  }

  @Test
  void aConditionThatFailsCountsByTheFailurePolicy() throws Exception {
    String fails = ",'matchConditions':[{'name':'x','expression':'object.absent == 1'}]";
    configure(VALIDATING, "x", webhook("x", hooks.at("/allow"), MAP_RULE, fails));
    assertThat(makeMap("x", "").refused(403)).contains("no such key: absent");
    client.delete(path(VALIDATING) + "/x").ok();
    String open = fails + ",'failurePolicy':'Ignore'";
    configure(VALIDATING, "x", webhook("x", hooks.at("/deny"), MAP_RULE, open));
    makeMap("x", "").ok();
  }

  @Test
  void aServerThatWasStartedAnewIsReachedAtOnce() throws Exception {
    TestHooks first = new TestHooks(server.pki()).on("/new", request -> TestHooks.allowed());
    configure(VALIDATING, "new", webhook("new", first.at("/new"), MAP_RULE, ""));
    makeMap("new-1", "").ok();
    int port = first.port();
    first.close();
    makeMap("new-2", "").refused(500);
    try (TestHooks second = new TestHooks(server.pki(), port)) {
      second.on("/new", request -> TestHooks.allowed());
      makeMap("new-2", "").ok();
    }
  }
}
