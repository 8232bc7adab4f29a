package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the API server adds to, drops from and requires of storage and device objects. */
class StorageStrategiesTest {
  private static final String PVCS = "/api/v1/namespaces/default/persistentvolumeclaims";
  private static final String PVC =
      "{'metadata':{'name':'%s'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1'}},%s}}";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static TestClient.Response merge(String path, String patch) throws Exception {
    return client.patch(path, "merge-patch", patch);
  }

  @Test
  void onlyDataSourceRefTakesOtherKinds() throws Exception {
    String source = "{'apiGroup':'example.com','kind':'Backup','name':'b'}";

    JsonObject dropped = client.post(PVCS, PVC.formatted("a", "'dataSource':" + source)).ok();
    client.post(PVCS, PVC.formatted("b", "'dataSourceRef':" + source)).ok();
    JsonObject kept = merge(PVCS + "/b", "{'spec':{'dataSource':null}}").ok();

    assertThat(dropped.ensureObject("spec").keys()).doesNotContain("dataSource", "dataSourceRef");
    assertThat(kept.at("spec", "dataSource", "kind")).isEqualTo("Backup");
  }

  @Test
  void onlyAPvOnANodesDiskCanMoveAndBeReadByAnyNode() throws Exception {
    String affinity =
        "'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':[{'key':'a','operator':'In','values':['%s']}]}]}}";
    String volume =
        "{'metadata':{'name':'%s'},'spec':{'capacity':{'storage':'1'},'accessModes':['ReadWriteOnce'],'csi':{'driver':'%s','volumeHandle':'h'},%s}}";
    String volumes = "/api/v1/persistentvolumes";
    String own = "pvc-" + new UUID(1, 1);
    String other = "pvc-" + new UUID(2, 2);
    client
        .post(volumes, volume.formatted(own, "node-disk.kontiki.io", affinity.formatted("a")))
        .ok();
    client.post(volumes, volume.formatted(other, "csi.example.com", affinity.formatted("a"))).ok();

    String move = "{'spec':{%s}}".formatted(affinity.formatted("b"));
    merge(volumes + "/" + own, move).ok();
    assertThat(merge(volumes + "/" + other, move).rejected(422)).contains("immutable");
    assertThat(merge(volumes + "/" + own, "{'spec':{'nodeAffinity':null}}").rejected(422))
        .contains("immutable");

    TestClient node = client.as("system:node:kn9", List.of("system:nodes"));
    node.get(volumes + "/" + own).ok();
    assertThat(node.get(volumes + "/" + other).rejected(403)).contains("no relationship");
    assertThat(node.get(volumes).rejected(403)).contains("forbidden");
    assertThat(node.get("/volumeusage/v1").rejected(403)).contains("persistentvolumeclaims");
  }

  @Test
  void pvKeepsItsTransitionTimeWhileItsPhaseIsUnchanged() throws Exception {
    String volume =
        "{'metadata':{'name':'v'},'spec':{'capacity':{'storage':'1'},'accessModes':['ReadWriteOnce'],'hostPath':{'path':'/x'}}}";
    JsonObject created = client.post("/api/v1/persistentvolumes", volume).ok();

    JsonObject updated =
        merge("/api/v1/persistentvolumes/v/status", "{'status':{'lastPhaseTransitionTime':null}}")
            .ok();

    assertThat(updated.get("status")).isEqualTo(created.get("status"));
  }

  @Test
  void generationsOfPriorityClassesAndCsiDrivers() throws Exception {
    String classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
    String drivers = "/apis/storage.k8s.io/v1/csidrivers";
    client.post(classes, "{'metadata':{'name':'c'},'value':1}").ok();

    JsonObject priorityClass = merge(classes + "/c", "{'description':'d'}").ok();
    JsonObject created = client.post(drivers, "{'metadata':{'name':'d'},'spec':{}}").ok();
    JsonObject updated = merge(drivers + "/d", "{'spec':{'storageCapacity':true}}").ok();

    assertThat(priorityClass.at("metadata", "generation")).isEqualTo(1L);
    assertThat(created.at("metadata", "generation")).isNull();
    assertThat(updated.at("metadata", "generation")).isEqualTo(1L);
  }

  @Test
  void emptyListsAreReturnedAsNull() throws Exception {
    String nodes = "/apis/storage.k8s.io/v1/csinodes";
    String node =
        "{'metadata':{'name':'n'},'spec':{'drivers':[{'name':'d','nodeID':'n','topologyKeys':[]}]}}";
    String claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims";
    String claim = "{'metadata':{'name':'empty'},'spec':{'devices':{'requests':[]}}}";

    assertThat(client.post(nodes, node).ok().toString()).contains("\"topologyKeys\":null");
    assertThat(merge(nodes + "/n", "{'spec':{'drivers':[]}}").ok().toString())
        .contains("\"drivers\":null");
    assertThat(client.post(claims, claim).ok().toString())
        .contains("\"requests\":null", "f:requests");
  }

  @Test
  void adminAccessToDevicesNeedsTheNamespaceLabel() throws Exception {
    client
        .post(
            "/api/v1/namespaces",
            "{'metadata':{'name':'admins','labels':{'resource.kubernetes.io/admin-access':'true'}}}")
        .ok();
    String plain = "/apis/resource.k8s.io/v1/namespaces/default/";
    String labeled = "/apis/resource.k8s.io/v1/namespaces/admins/";
    String spec =
        "{'devices':{'requests':[{'name':'r','exactly':{'deviceClassName':'c','adminAccess':true}}]}}";
    String claim = "{'metadata':{'name':'c'},'spec':" + spec + "}";
    String template = "{'metadata':{'name':'t'},'spec':{'spec':" + spec + "}}";
    String allocation =
        "{'status':{'allocation':{'devices':{'results':[{'request':'r','driver':'d','pool':'p','device':'a','adminAccess':true}]}}}}";

    assertThat(client.post(plain + "resourceclaims", claim).rejected(422))
        .contains("spec.devices.requests[0].adminAccess: Forbidden");
    client.post(plain + "resourceclaimtemplates", template).rejected(422);
    client.post(plain + "resourceclaims", claim.replace("true", "false")).ok();
    assertThat(merge(plain + "resourceclaims/c/status", allocation).rejected(422))
        .contains("results[0].adminAccess: Forbidden");
    client.post(labeled + "resourceclaims", claim).ok();
    client.post(labeled + "resourceclaimtemplates", template).ok();
    merge(labeled + "resourceclaims/c/status", allocation).ok();
  }
}
