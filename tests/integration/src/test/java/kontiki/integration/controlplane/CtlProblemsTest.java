package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.http.QueryParameters;
import kontiki.orchestrator.apiserver.http.RequestInfo;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kontiki ctl problems} against a real API server without controllers or kubelets. */
class CtlProblemsTest {
  private static final String MERGE = "merge-patch";

  private static final MemoryStorage STORE = new MemoryStorage();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static Path kubeconfig;

  private record Result(int code, String text) {}

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), STORE);
    admin = new TestClient(server);
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    for (String namespace : List.of("shop", "quiet")) {
      post("/api/v1/namespaces", "{'metadata':{'name':'%s'}}".formatted(namespace));
      post(
          "/api/v1/namespaces/" + namespace + "/serviceaccounts",
          "{'metadata':{'name':'default'}}");
    }
    for (String name : List.of("web-a", "web-b")) {
      post(
          "/api/v1/namespaces/shop/pods",
          """
          {'metadata':{'name':'%s','ownerReferences':[{'apiVersion':'x/v1','kind':'App','name':'web','uid':'1'}]},
           'spec':{'containers':[{'name':'app','image':'web:2'}]}}\
          """
              .formatted(name));
      String status =
          """
          {"status":{"containerStatuses":[{"name":"app","state":{"waiting":
            {"reason":"ErrImagePull","message":"denied\\u001b[2J\\nNo problems found"}}}]}}\
          """;
      admin.patch("/api/v1/namespaces/shop/pods/" + name + "/status", MERGE, status).ok();
    }
  }

  private static JsonObject post(String path, String body) throws Exception {
    return admin.post(path, body.replace('\'', '"')).ok();
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  private static Result problems(Path config, String flags) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return new Result(
        Main.run(out, out, ("ctl problems --kubeconfig=" + config + " " + flags).split(" ")),
        text.toString());
  }

  @Test
  void groupsReplicasAndEscapesMessages() {
    assertThat(problems(kubeconfig, "-n shop"))
        .isEqualTo(
            new Result(
                3,
                """
                app/web in namespace shop (critical, KubeContainerWaiting)
                  Cause:    Container app cannot pull image web:2: denied\\u001b[2J No problems found.
                  Object:   pod/web-a and 1 more
                  Next:     Check the image name, and that the node can pull it.
                  More:     kontiki ctl describe pod/web-a -n shop

                1 problem (1 critical) in namespace shop.
                """));
    JsonObject document = Json.parseObject(problems(kubeconfig, "-A -o json").text());
    assertThat(document.objects("problems"))
        .extracting(one -> one.stringAt("object", "name"))
        .containsExactly("web-a", "web-b");
    assertThat(document.objects("causes")).hasSize(1);
    assertThat(document.objects("notChecked")).isEmpty();
  }

  @Test
  void namesAnUnreadableObjectAndTheRequestThatDeletesIt() throws Exception {
    String key = "/registry/core/secrets/quiet/bad";
    String deletion =
        "/api/v1/namespaces/quiet/secrets/bad?ignoreStoreReadErrorWithClusterBreakingPotential=true";
    STORE.create(key, new byte[] {'?'}, MemoryStorage.NO_TTL);
    admin.awaitCaches();
    try {
      assertThat(problems(kubeconfig, "-n quiet").text())
          .contains("secret/bad in namespace quiet (critical, KontikiObjectUnreadable)", key)
          .containsIgnoringWhitespaces("kontiki ctl delete --raw '" + deletion + "'");
      assertThat(problems(kubeconfig, "-n shop").text()).doesNotContain(key);
    } finally {
      admin.delete(deletion).ok();
      admin.awaitCaches();
    }
  }

  @Test
  void exitCodesTellAHealthyNamespaceFromAFailure() {
    assertThat(problems(kubeconfig, "-n quiet"))
        .isEqualTo(new Result(0, "No problems found in namespace quiet.\n"));
    assertThat(problems(kubeconfig, "-n typo").code()).isOne();
    assertThat(problems(kubeconfig, "-o wide").code()).isEqualTo(2);
  }

  @Test
  void namesTheChecksThatAUserMayNotRun() throws Exception {
    String rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/";
    post(
        rbac + "roles",
        "{'metadata':{'name':'r'},'rules':[{'apiGroups':[''],'resources':['pods'],'verbs':['list']}]}");
    post(
        rbac + "rolebindings",
        "{'metadata':{'name':'r'},'roleRef':{'kind':'Role','name':'r'},'subjects':[{'kind':'ServiceAccount','name':'default'}]}");
    String token =
        post("/api/v1/namespaces/shop/serviceaccounts/default/token", "{'spec':{}}")
            .stringAt("status", "token");
    Path tenant =
        Files.writeString(
            directory.resolve("tenant"),
            Files.readString(kubeconfig)
                .replaceFirst("client-certificate: .*\n *client-key: .*", "token: " + token));

    Result result = problems(tenant, "-n shop");
    assertThat(result.code()).isEqualTo(3);
    assertThat(result.text())
        .contains(
            "KubeContainerWaiting", "Not checked, for lack of permission: events, deployments");
    Files.writeString(tenant, Files.readString(tenant) + "    namespace: shop\n");
    assertThat(problems(tenant, "--tail=0").text()).contains("in namespace shop.", "nodes");
    assertThat(problems(tenant, "-A").code()).isOne();
  }

  /** No controller runs here, so there are no events of the settings controller. */
  @Test
  void reportsSettingsUntilTheyAreFixed() throws Exception {
    String configMaps = "/api/v1/namespaces/kube-system/configmaps";
    post(configMaps, "{'metadata':{'name':'coredns-custom'},'data':{'a.override':'log'}}");
    String annotate = "{\"metadata\":{\"annotations\":{\"kontiki.io/namespace-limits\":%s}}}";
    admin.patch("/api/v1/namespaces/kube-system", MERGE, annotate.formatted("\"on\"")).ok();
    for (String scope : List.of("-A", "-n kube-system")) {
      assertThat(problems(kubeconfig, scope).text())
          .contains(
              "configmap/coredns-custom in namespace kube-system (warning, KontikiInvalidSetting)",
              "line 1: log does not apply",
              "kontiki.io/namespace-limits has an invalid value");
    }
    admin.patch("/api/v1/namespaces/kube-system", MERGE, annotate.formatted("null")).ok();
    post(
        "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices",
        """
        {'metadata':{'name':'coredns','labels':{'kubernetes.io/service-name':'kube-dns'}},
         'addressType':'IPv4','endpoints':[{'addresses':['10.244.0.2']}]}
        """);
    assertThat(problems(kubeconfig, "-A").text()).doesNotContain("KontikiInvalidSetting");
    admin.delete(configMaps + "/coredns-custom").ok();
  }

  @Test
  void reportsTheGatewaysWarningsWhileTheAnnotationIsThere() throws Exception {
    String key = "nginx.ingress.kubernetes.io/mirror-target";
    String ingresses = "/apis/networking.k8s.io/v1/namespaces/default/ingresses";
    JsonObject ingress =
        post(
            ingresses,
            "{'metadata':{'name':'web','annotations':{'%s':'a'}},'spec':{'rules':[{'host':'a.test'}]}}"
                .formatted(key));
    post(
        "/api/v1/namespaces/default/events",
        """
        {'metadata':{'name':'web.1'},'type':'Warning','reason':'AnnotationIgnored','message':'no effect: %s',
         'lastTimestamp':'%s','involvedObject':{'kind':'Ingress','namespace':'default','name':'web'}}
        """
            .formatted(
                key,
                Instant.parse(ingress.stringAt("metadata", "creationTimestamp")).plusSeconds(60)));
    assertThat(problems(kubeconfig, "-n default").text()).contains("KontikiInvalidSetting", key);
    admin.patch(ingresses + "/web", MERGE, "{\"metadata\":{\"annotations\":null}}").ok();
    assertThat(problems(kubeconfig, "-n default").text()).doesNotContain(key);
    admin.delete(ingresses + "/web").ok();
  }

  @Test
  void anObjectGetsWhatAffectsItAndCanAcceptIt() throws Exception {
    assertThat(problems(kubeconfig, "pod/web-b -n shop").text())
        .contains("cannot pull image", "1 problem (1 critical) for pod/web-b in namespace shop.");
    assertThat(problems(kubeconfig, "serviceaccount default -n shop"))
        .isEqualTo(
            new Result(0, "No problems found for serviceaccount/default in namespace shop.\n"));
    assertThat(problems(kubeconfig, "pod/typo -n shop").code()).isOne();
    assertThat(problems(kubeconfig, "pod/web-b -A").code()).isEqualTo(2);

    String accept = "{\"metadata\":{\"annotations\":{\"kontiki.io/accepted-problems\":%s}}}";
    admin
        .patch(
            "/api/v1/namespaces/shop/pods/web-a",
            MERGE,
            accept.formatted("\"KubeContainerWaiting\""))
        .ok();
    assertThat(problems(kubeconfig, "-n shop").text()).contains("Object:   pod/web-b\n");
    admin
        .patch(
            "/api/v1/namespaces/shop",
            MERGE,
            accept.formatted("\"KubePodFailed, KubeContainerWaiting\""))
        .ok();
    assertThat(problems(kubeconfig, "-n shop"))
        .isEqualTo(
            new Result(
                0,
                "No problems found in namespace shop. 1 accepted by"
                    + " kontiki.io/accepted-problems.\n"));
    for (String path : List.of("/api/v1/namespaces/shop/pods/web-a", "/api/v1/namespaces/shop")) {
      admin.patch(path, MERGE, accept.formatted("null")).ok();
    }
  }

  @Test
  void aNamespaceGetsTheSameCauseAsTheWholeCluster() throws Exception {
    post("/api/v1/namespaces", "{'metadata':{'name':'client'}}");
    post("/api/v1/namespaces/client/serviceaccounts", "{'metadata':{'name':'default'}}");
    post("/api/v1/namespaces/client/configmaps", "{'metadata':{'name':'kube-root-ca.crt'}}");
    post("/api/v1/namespaces/quiet/secrets", "{'metadata':{'name':'login'}}");
    post(
        "/api/v1/namespaces/quiet/services",
        "{'metadata':{'name':'db'},'spec':{'clusterIP':'None','ports':[{'port':80,'targetPort':81}]}}");
    Map<String, String> pods =
        Map.of(
            "'envFrom':[{'secretRef':{'name':'login'}}]", "CreateContainerConfigError",
            "'args':['http://db']", "CrashLoopBackOff",
            "'args':['http://db.quiet:80']", "CrashLoopBackOff",
            "'args':['http://gone.quiet.svc']", "CrashLoopBackOff");
    for (Map.Entry<String, String> pod : pods.entrySet()) {
      String name =
          post(
                  "/api/v1/namespaces/client/pods",
                  "{'metadata':{'generateName':'p'},'spec':{'containers':[{'name':'a','image':'a',%s}]}}"
                      .formatted(pod.getKey()))
              .stringAt("metadata", "name");
      String status =
          "{'status':{'containerStatuses':[{'name':'a','state':{'waiting':{'reason':'%s'}},'lastState':{'terminated':{'exitCode':1}}}]}}";
      admin
          .patch(
              "/api/v1/namespaces/client/pods/" + name + "/status",
              MERGE,
              status.formatted(pod.getValue()).replace('\'', '"'))
          .ok();
    }
    try {
      List<JsonObject> causes =
          Json.parseObject(problems(kubeconfig, "-n client -o json").text()).objects("causes");
      assertThat(causes.toString())
          .contains(
              "Secret login exists only in other namespaces: quiet", "use the name db.NAMESPACE")
          .contains("which is headless", "Service gone does not exist in namespace quiet");
      assertThat(Json.parseObject(problems(kubeconfig, "-A -o json").text()).objects("causes"))
          .containsAll(causes);
    } finally {
      admin.delete("/api/v1/namespaces/client/pods").ok();
      admin.delete("/api/v1/namespaces/quiet/services/db").ok();
    }
  }

  @Test
  void theFactsOfAPodNeedTheRightToReadItsLogs() throws Exception {
    String path = "/podfacts/v1/namespaces/shop/pods/web-a";
    assertThat(RequestInfo.parse("GET", path, QueryParameters.parse("")))
        .isEqualTo(new RequestInfo(path, true, "get", "", "v1", "shop", "pods", "log", "web-a"));
    assertThat(admin.get(path).code()).as("without a node").isEqualTo(400);
    assertThat(admin.get(path + "x").code()).isEqualTo(404);
  }

  @Test
  void readsAllPagesOfAList() throws Exception {
    post("/api/v1/namespaces", "{'metadata':{'name':'large'}}");
    String quotas = "/api/v1/namespaces/large/resourcequotas";
    for (int i = 0; i <= 500; i++) {
      post(quotas, "{'metadata':{'name':'q%03d'}}".formatted(i));
    }
    admin
        .patch(
            quotas + "/q500/status",
            MERGE,
            "{\"status\":{\"hard\":{\"pods\":\"1\"},\"used\":{\"pods\":\"2\"}}}")
        .ok();
    assertThat(problems(kubeconfig, "-n large").text())
        .contains("resourcequota/q500", "pods uses 2 of 1");
    assertThat(problems(kubeconfig, "-n large --severity warning").code()).isEqualTo(3);
    assertThat(problems(kubeconfig, "-n large --severity critical"))
        .isEqualTo(new Result(0, "No problems found of severity critical in namespace large.\n"));
    admin.delete(quotas + "/q500").ok();
  }
}
