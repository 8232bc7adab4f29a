package kontiki.orchestrator.apiserver.advisories;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.TestWebhookServer;
import kontiki.pki.transport.Headers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that admission and validation cover every way to write an object. */
class AdmissionCoverageTest extends SharedApiServerTestBase {
  private static final String WEBHOOKS =
      "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
  private static final String CONTAINER = "{'name':'c','image':'i'}";
  private static final String OWNER =
      "'ownerReferences':[{'apiVersion':'v1','kind':'Namespace','name':'gone','uid':'1'}]";

  private TestWebhookServer hooks;
  private TestClient node;
  private String limited;

  @BeforeAll
  void createObjects() throws Exception {
    hooks = new TestWebhookServer(server.pki());
    node = admin.as("system:node:kn1", List.of("system:nodes"));
    node.post("/api/v1/nodes", "{'metadata':{'name':'kn1'}}").ok();
    limited = namespace("limited", "");
    String account =
        """
        {'metadata':{'name':'strict','annotations':{'kubernetes.io/enforce-mountable-secrets':'true'}},
         'secrets':[{'name':'allowed'}]}
        """;
    admin.post(limited + "/serviceaccounts", account).ok();
    String spec = "'serviceAccountName':'strict','containers':[" + CONTAINER + "]";
    admin.post(limited + "/pods", pod("running", spec)).ok();
  }

  @AfterAll
  void stopWebhooks() {
    hooks.close();
  }

  private static String pod(String name, String spec) {
    return "{'metadata':{'name':'%s'},'spec':{%s}}".formatted(name, spec);
  }

  private TestClient.Response debug(String pod, String container) throws Exception {
    String patch = "{'spec':{'ephemeralContainers':[%s]}}".formatted(container);
    return admin.patch(pod + "/ephemeralcontainers", "strategic-merge-patch", patch);
  }

  /** Registers the webhook at {@code /NAME} for updates of objects labelled {@code hook=NAME}. */
  private void register(String name, String resource) throws Exception {
    String configuration =
        """
        {'metadata':{'name':'%1$s'},'webhooks':[{'name':'%1$s.example.com','clientConfig':%2$s,
         'sideEffects':'None','admissionReviewVersions':['v1'],
         'objectSelector':{'matchLabels':{'hook':'%1$s'}},'rules':[{'apiGroups':[''],
         'apiVersions':['v1'],'operations':['UPDATE'],'resources':['%3$s']}]}]}
        """;
    admin
        .post(WEBHOOKS, configuration.formatted(name, hooks.clientConfig("/" + name), resource))
        .ok();
    admin.await(WEBHOOKS, event -> event.toString().contains(name + ".example.com"));
  }

  /** CVE-2023-2728 (ephemeral containers) and CVE-2024-3177 (envFrom). */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'envFrom':[{'secretRef':{'name':'other'}}]",
        "'env':[{'name':'A','valueFrom':{'secretKeyRef':{'name':'other','key':'k'}}}]"
      })
  void everyKindOfContainerIsLimitedToMountableSecrets(String reference) throws Exception {
    String reader = "{'name':'reader','image':'i',%s}".formatted(reference);
    String account = "'serviceAccountName':'strict',";
    String init = "'initContainers':[%s],'containers':[%s]".formatted(reader, CONTAINER);
    assertThat(
            List.of(
                admin.post(limited + "/pods", pod("a", account + "'containers':[" + reader + "]")),
                admin.post(limited + "/pods", pod("a", account + init)),
                debug(limited + "/pods/running", reader)))
        .allSatisfy(
            response -> assertThat(response.rejected(403)).contains("does not reference that"));
  }

  /** CVE-2023-2727. Kontiki has no ImagePolicyWebhook; these are the checks that it has. */
  @Test
  void ephemeralContainersPassThroughAdmission() throws Exception {
    String pods =
        namespace("baseline", "'pod-security.kubernetes.io/enforce':'baseline'") + "/pods";
    String pod = "{'metadata':{'name':'a','labels':{'hook':'images'}},'spec':{'containers':[%s]}}";
    admin.post(pods, pod.formatted(CONTAINER)).ok();
    String privileged = "{'name':'d','image':'i','securityContext':{'privileged':true}}";
    assertThat(debug(pods + "/a", privileged).rejected(403)).contains("PodSecurity");

    hooks.on(
        "/images",
        review ->
            review.toString().contains("banned")
                ? TestWebhookServer.denied("image")
                : TestWebhookServer.allowed());
    register("images", "pods/ephemeralcontainers");
    assertThat(debug(pods + "/a", "{'name':'d','image':'banned'}").rejected(403))
        .contains("images.example.com");
  }

  /** CVE-2021-25735 (the old object) and CVE-2016-1905 (patches). */
  @Test
  void webhookSeesStoredObjectAndPatchResult() throws Exception {
    String path = "/api/v1/nodes/guarded";
    String labels = "'labels':{'hook':'nodes','zone':'%s'}";
    admin
        .post(
            "/api/v1/nodes",
            "{'metadata':{'name':'guarded',%s}}".formatted(labels.formatted("old")))
        .ok();
    hooks.on("/nodes", _ -> TestWebhookServer.denied("no"));
    register("nodes", "nodes/*");
    String change =
        "{'apiVersion':'v1','kind':'Node','metadata':{'name':'guarded',%s}}"
            .formatted(labels.formatted("new"));
    JsonObject whole = admin.get(path).ok();
    whole.ensureObject("metadata").ensureObject("labels").put("zone", "new");
    String replace = "[{'op':'replace','path':'/metadata/labels/zone','value':'new'}]";
    List<Callable<TestClient.Response>> writes =
        List.of(
            () -> admin.put(path, whole),
            () -> admin.put(path + "/status", whole),
            () -> admin.patch(path, "merge-patch", change),
            () -> admin.patch(path, "strategic-merge-patch", change),
            () -> admin.patch(path, "json-patch", replace),
            () -> admin.patch(path + "?fieldManager=a&force=true", "apply-patch", change));
    for (Callable<TestClient.Response> write : writes) {
      write.call().rejected(403);
    }
    assertThat(hooks.requests("/nodes"))
        .hasSizeGreaterThanOrEqualTo(writes.size())
        .allSatisfy(review -> {
          assertThat(review.stringAt("oldObject", "metadata", "labels", "zone")).isEqualTo("old");
          assertThat(review.stringAt("object", "metadata", "labels", "zone")).isEqualTo("new");
        });
  }

  /** CVE-2020-8561. */
  @Test
  void webhookRedirectIsNotFollowed() throws Exception {
    hooks.on("/target", _ -> TestWebhookServer.allowed());
    hooks.onRaw(
        "/moved",
        exchange -> exchange.respond(307, Headers.of("location", "/target"), new byte[0]));
    admin.post(DEFAULT + "/configmaps", "{'metadata':{'name':'a','labels':{'hook':'moved'}}}").ok();
    register("moved", "configmaps");
    assertThat(
            admin
                .patch(DEFAULT + "/configmaps/a", "merge-patch", "{'data':{'a':'b'}}")
                .rejected(500))
        .contains("307");
    assertThat(hooks.requests("/target")).isEmpty();
  }

  /**
   * CVE-2025-5187: the garbage collector would delete the node, which could then re-register
   * without taints.
   */
  @Test
  void nodeCannotSetOwnerReference() throws Exception {
    String patch = "{'metadata':{" + OWNER + "}}";
    node.patch("/api/v1/nodes/kn1", "merge-patch", patch).rejected(403);
    node.patch("/api/v1/nodes/kn1/status", "merge-patch", patch);
    assertThat(admin.get("/api/v1/nodes/kn1").ok().at("metadata", "ownerReferences")).isNull();
    node.delete("/api/v1/nodes/kn1").rejected(403);

    TestClient joining = admin.as("system:node:kn2", List.of("system:nodes"));
    assertThat(
            joining
                .post("/api/v1/nodes", "{'metadata':{'name':'kn2'," + OWNER + "}}")
                .rejected(403))
        .contains("ownerReferences");
  }

  /** CVE-2025-4563. */
  @Test
  void mirrorPodCannotUseResourceClaim() throws Exception {
    String mirror =
        """
        {'metadata':{'name':'mirror','annotations':{'kubernetes.io/config.mirror':'1'},
         'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'kn1','uid':'%s',
         'controller':true}]},'spec':{'nodeName':'kn1','containers':[%s],
         'resourceClaims':[{'name':'gpu','resourceClaimName':'theirs'}]}}
        """;
    String uid = admin.get("/api/v1/nodes/kn1").ok().stringAt("metadata", "uid");
    assertThat(node.post(DEFAULT + "/pods", mirror.formatted(uid, CONTAINER)).rejected(403))
        .contains("reference resourceclaims");
  }

  /** CVE-2021-25737. Only validation sees these addresses: the writes are dry runs. */
  @ParameterizedTest
  @CsvSource({
    "IPv4, 127.0.0.1",
    "IPv4, 169.254.1.1",
    "IPv4, 0.0.0.0",
    "IPv4, 224.0.0.1",
    "IPv6, ::1",
    "IPv6, 0:0:0:0:0:0:0:1",
    "IPv6, ::0",
    "IPv6, FE80::1",
    "IPv6, febf::1",
    "IPv6, ff12::1",
    "IPv6, ::ffff:127.0.0.1",
    "IPv6, ::ffff:a9fe:101"
  })
  void endpointCannotBeLocalAddressInAnyNotation(String type, String address) throws Exception {
    String slice =
        "{'metadata':{'name':'a'},'addressType':'%s','endpoints':[{'addresses':['%s']}]}";
    String slices = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?dryRun=All";
    assertThat(admin.post(slices, slice.formatted(type, address)).rejected(422))
        .contains("may not be");
    String endpoints = "{'metadata':{'name':'a'},'subsets':[{'addresses':[{'ip':'%s'}]}]}";
    assertThat(
            admin
                .post(DEFAULT + "/endpoints?dryRun=All", endpoints.formatted(address))
                .rejected(422))
        .contains("may not be");
  }
}
