package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.conformance.TestCsrs;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what admission denies a node even if RBAC allows it everything. */
class NodeRestrictionTest {
  private static final String CORE = "/api/v1/namespaces/kube-node-lease/";
  private static final String OTHER = "/api/v1/namespaces/default/pods/other";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static TestClient node;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    admin = new TestClient(server);
    node = admin.as("system:node:kn1", List.of("system:nodes", "system:masters"));
    NodeObjectsFixture.createAll(admin, "kn1");
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          persistentvolumeclaims/kn1/status | {'status':{'phase':'Lost'}} | status.phase
          persistentvolumeclaims/kn1/status | {'metadata':{'labels':{'a':'b'}}} | metadata.labels
          persistentvolumeclaims/kn1/status | {'metadata':{'finalizers':null}} | metadata.finalizers
          persistentvolumeclaims/kn1/status | {'metadata':{'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'x','uid':'1'}]}} | metadata.ownerReferences
          persistentvolumeclaims/kn1 | {'metadata':{'annotations':{'a':'b'}}} | may only update PVC status
          pods/kn1/status | {'status':{'resourceClaimStatuses':[{'name':'d','resourceClaimName':'x'}]}} | resourceClaimStatuses
          """)
  void nodeCannotChangeProtectedFields(String path, String patch, String output) throws Exception {
    assertThat(node.patch(CORE + path, "merge-patch", patch).rejected(403)).contains(output);
  }

  @Test
  void nodeUpdatesPvcResizeStatus() throws Exception {
    String path = CORE + "persistentvolumeclaims/kn1/status";
    JsonObject claim = node.get(path).ok();
    claim.ensureObject("status").put("capacity", JsonObject.of("storage", "3Gi"));
    assertThat(node.put(path, claim).ok().stringAt("status", "capacity", "storage"))
        .isEqualTo("3Gi");
  }

  @ParameterizedTest
  @CsvSource({
    "kubernetes.io/kube-apiserver-client-kubelet, system:node:, 403",
    "kubernetes.io/kubelet-serving, system:node:, 403",
    "kontiki.io/node-to-node, '', 403",
    "example.com/any, '', 201"
  })
  void nodeRequestsCertificatesOnlyForItself(String signer, String prefix, int forAnother)
      throws Exception {
    String path = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
    String asked =
        "{'metadata':{'generateName':'n-'},'spec':{'signerName':'%s','usages':['client"
            + " auth'],'request':'%s'}}";
    node.post(path, asked.formatted(signer, TestCsrs.request("CN=" + prefix + "kn1"))).ok();
    String other = asked.formatted(signer, TestCsrs.request("CN=" + prefix + "kn2"));
    assertThat(node.post(path, other).code()).isEqualTo(forAnother);
  }

  @Test
  void deniedEvictionDoesNotConsumeBudget() throws Exception {
    String budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    admin.post(budgets, "{'metadata':{'name':'b'},'spec':{'selector':{},'maxUnavailable':1}}").ok();
    String allowed = "{'status':{'observedGeneration':1,'disruptionsAllowed':1}}";
    admin.patch(budgets + "/b/status", "merge-patch", allowed).ok();
    String ready = "{'status':{'phase':'Running','conditions':[{'type':'Ready','status':'True'}]}}";
    admin.patch(OTHER + "/status", "merge-patch", ready).ok();
    node.post(OTHER + "/eviction", "{'metadata':{'name':'other'}}").rejected(403);
    assertThat(admin.get(budgets + "/b").ok().integerAt("status", "disruptionsAllowed"))
        .isEqualTo(1);
  }

  @Test
  void nodeCannotExecInPods() throws Exception {
    assertThat(node.post(OTHER + "/exec?command=true&stdout=true", "").rejected(403))
        .contains("unexpected pod subresource");
  }

  @Test
  void nodeCannotSetOrChangePodCidrs() throws Exception {
    TestClient fresh = admin.as("system:node:fresh", List.of("system:nodes", "system:masters"));
    String path = "/api/v1/nodes/fresh";
    String both = "{'spec':{'podCIDR':'10.244.9.0/24','podCIDRs':['10.244.9.0/24']}}";
    for (String spec : List.of("{'podCIDR':'10.244.9.0/24'}", "{'podCIDRs':['10.244.9.0/24']}")) {
      String object = "{'metadata':{'name':'fresh'},'spec':" + spec + "}";
      assertThat(fresh.post("/api/v1/nodes", object).rejected(403)).contains("podCIDR");
    }
    fresh.post("/api/v1/nodes", "{'metadata':{'name':'fresh'}}").ok();
    assertThat(fresh.patch(path, "merge-patch", both).rejected(403)).contains("podCIDR");
    assertThat(fresh.patch(path + "/status", "merge-patch", both).body().at("spec", "podCIDR"))
        .isNull();
    admin.patch(path, "merge-patch", both).ok();
    fresh.put(path, fresh.get(path).ok()).ok();
  }

  @Test
  void nodeCannotSetConfigSource() throws Exception {
    String source =
        "{'spec':{'configSource':{'configMap':{'namespace':'n','name':'c','kubeletConfigKey':'k'}}}}";
    assertThat(node.patch("/api/v1/nodes/kn1", "merge-patch", source).rejected(403))
        .contains("configSource");
  }

  @Test
  void nodeCannotDeleteOtherNodesObjects() throws Exception {
    TestClient second = admin.as("system:node:kn2", List.of("system:nodes", "system:masters"));
    String leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    node.post(leases, "{'metadata':{'name':'kn1'}}").ok();
    for (String path : List.of(leases, "/apis/resource.k8s.io/v1/resourceslices")) {
      second.delete(path + "/kn1").rejected(403);
      node.delete(path + "/kn1").ok();
    }
  }

  @Test
  void nodeLeaseMustBeInNodeLeaseNamespace() throws Exception {
    node.post(
            "/apis/coordination.k8s.io/v1/namespaces/default/leases", "{'metadata':{'name':'kn1'}}")
        .rejected(403);
  }

  @Test
  void nodeWithoutNameCannotWrite() throws Exception {
    TestClient nameless = admin.as("system:node:", List.of("system:nodes", "system:masters"));
    assertThat(nameless.post("/api/v1/nodes", "{'metadata':{'name':'x'}}").rejected(403))
        .contains("could not determine node");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"kube-apiserver-client-kubelet", "kubelet-serving", "kube-apiserver-client"})
  void rejectsCsrWithTwoCommonNames(String signer) throws Exception {
    String request =
        TestCsrs.request("CN=system:node:kn1,CN=kube-apiserver-kubelet-client,O=system:nodes");
    String object =
        "{'metadata':{'generateName':'n-'},'spec':{'signerName':'kubernetes.io/%s','usages':['client"
            + " auth'],'request':'%s'}}";
    assertThat(
            node.post(
                    "/apis/certificates.k8s.io/v1/certificatesigningrequests",
                    object.formatted(signer, request))
                .rejected(403))
        .contains("several common names");
  }
}
