package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a kubelet's permissions. A compromised node must not affect the others. */
class NodePermissionsTest {
  private static final String PODS = "/api/v1/namespaces/n/pods";
  private static final String NODES = "/api/v1/nodes";
  private static final String SECRET = "/api/v1/namespaces/n/secrets/s";
  private static final String CONTAINER = "'containers':[{'name':'c','image':'i'}]";

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient admin;
  private static TestClient node;
  private static String uid;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    admin = new TestClient(server);
    node = TestClient.node(server, "kn1");
    admin.post("/api/v1/namespaces", "{'metadata':{'name':'n'}}").ok();
    admin.post("/api/v1/namespaces/n/serviceaccounts", "{'metadata':{'name':'default'}}").ok();
    admin.post("/api/v1/namespaces/n/secrets", "{'metadata':{'name':'s'}}").ok();
    admin.post(NODES, "{'metadata':{'name':'other'}}").ok();
    uid = uid(node.post(NODES, "{'metadata':{'name':'kn1'}}").ok());
  }

  @AfterAll
  static void stop() {
    node.close();
    admin.close();
    server.close();
  }

  private static String uid(JsonObject object) {
    return String.valueOf(object.stringAt("metadata", "uid"));
  }

  /** Returns the mirror pod of a static pod. */
  private static TestClient.Response mirror(String name, String owner, String spec)
      throws Exception {
    return node.post(
        PODS,
        "{'metadata':{'name':'%s','annotations':{'kubernetes.io/config.mirror':'x'}%s},'spec':{'nodeName':'kn1',%s%s}}"
            .formatted(name, owner, CONTAINER, spec));
  }

  private static String owner(String ofUid) {
    return ",'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'kn1','uid':'"
        + ofUid
        + "','controller':true}]";
  }

  @Test
  void mirrorPodsCannotReferenceApiObjects() throws Exception {
    String volume = ",'volumes':[{'name':'v','secret':{'secretName':'s'}}]";
    assertThat(mirror("m1", owner(uid), volume).rejected(403)).contains("secrets");
    assertThat(mirror("m1", owner(uid), ",'serviceAccountName':'default'").rejected(403))
        .contains("service accounts");
    assertThat(mirror("m1", "", "").rejected(403)).contains("owner reference set to itself");
    assertThat(mirror("m1", owner("0"), "").rejected(403)).contains("owner reference");
    mirror("m1", owner(uid), "").ok();
    node.get(SECRET).rejected(403);
  }

  /** The expiry is exported as a metric that alerts use. A node can report only its own. */
  @Test
  void nodeReportsCertificateExpiry() throws Exception {
    String output = "node/a=1829451600,node/a=1929451600,x";
    String ends = "{'metadata':{'annotations':{'kontiki.io/certificates':'" + output + "'}}}";
    node.patch(NODES + "/kn1", "merge-patch", ends).ok();
    node.patch(NODES + "/other", "merge-patch", ends).rejected(403);
    assertThat(admin.text("/metrics").lines())
        .filteredOn(line -> line.startsWith("kontiki_certificate_end_timestamp_seconds"))
        .containsExactly(
            "kontiki_certificate_end_timestamp_seconds{machine=\"kn1\",name=\"a\",set=\"node\"}"
                + " 1829451600");
  }

  @Test
  void nodeReadsItselfAndItsPods() throws Exception {
    String volume = ",'volumes':[{'name':'v','secret':{'secretName':'s2'}}]";
    admin.post("/api/v1/namespaces/n/secrets", "{'metadata':{'name':'s2'}}").ok();
    for (String where : new String[] {"kn1", "other"}) {
      admin
          .post(
              PODS,
              "{'metadata':{'name':'on-%s'},'spec':{'nodeName':'%s',%s%s}}"
                  .formatted(where, where, CONTAINER, where.equals("kn1") ? volume : ""))
          .ok();
    }
    admin.await(PODS, event -> "on-other".equals(event.stringAt("object", "metadata", "name")));
    node.get(PODS + "/on-kn1").ok();
    node.get("/api/v1/namespaces/n").ok();
    node.get("/api/v1/namespaces/default").rejected(403);
    node.get("/api/v1/namespaces").rejected(403);
    node.get("/api/v1/namespaces/n/secrets/s2").ok();
    assertThat(node.get(PODS + "/on-other").rejected(403)).contains("no relationship found");
    node.get(PODS + "/gone").rejected(404);
    assertThat(node.get("/api/v1/pods").rejected(403)).contains("spec.nodeName");
    node.get("/api/v1/pods?fieldSelector=spec.nodeName%3Dother").rejected(403);
    node.get("/api/v1/pods?fieldSelector=spec.nodeName!%3Dkn1").rejected(403);
    assertThat(node.get("/api/v1/pods?fieldSelector=spec.nodeName%3Dkn1").ok().objects("items"))
        .isNotEmpty()
        .allMatch(pod -> "kn1".equals(pod.stringAt("spec", "nodeName")));
    node.get(NODES + "/kn1").ok();
    node.get(NODES + "?fieldSelector=metadata.name%3Dkn1").ok();
    node.get(NODES).rejected(403);
    node.get(NODES + "/other").rejected(403);
  }

  @Test
  void nodeReadsTheLogExportSecretAndCannotChangeIt() throws Exception {
    String secrets = "/api/v1/namespaces/kube-system/secrets";
    String secret = "{'metadata':{'name':'kontiki-log-export'}}";
    node.post(secrets, secret).rejected(403);
    admin.post(secrets, secret).ok();
    node.get(secrets + "/kontiki-log-export").ok();
    String byName = "?fieldSelector=metadata.name%3Dkontiki-log-export";
    assertThat(node.get(secrets + byName).ok().objects("items")).hasSize(1);
    node.patch(secrets + "/kontiki-log-export", "merge-patch", "{}").rejected(403);
    node.delete(secrets + "/kontiki-log-export").rejected(403);
    node.delete(secrets + byName).rejected(403);
    node.get(secrets + byName.replace("%3D", "!%3D")).rejected(403);
    node.get(secrets + byName + "-other").rejected(403);
    assertThat(node.get(secrets + byName + ",metadata.name%3Dother").ok().objects("items"))
        .isEmpty();
    node.get("/api/v1/namespaces/kube-system/configmaps/kontiki-log-export").rejected(403);
    node.get(secrets).rejected(403);
    node.get(secrets + "/other").rejected(403);
    node.get("/api/v1/secrets" + byName).rejected(403);
    node.get("/api/v1/namespaces/n/secrets/kontiki-log-export").rejected(403);
  }

  /** Labels control traffic routing and policies. */
  @Test
  void nodeCannotLabelItsPods() throws Exception {
    admin
        .post(
            PODS, "{'metadata':{'name':'plain'},'spec':{'nodeName':'kn1',%s}}".formatted(CONTAINER))
        .ok();
    admin.await(PODS, event -> "plain".equals(event.stringAt("object", "metadata", "name")));
    node.patch(PODS + "/plain/status", "merge-patch", "{'status':{'phase':'Running'}}").ok();
    assertThat(
            node.patch(
                    PODS + "/plain/status", "merge-patch", "{'metadata':{'labels':{'app':'web'}}}")
                .rejected(403))
        .contains("cannot update labels through pod status");
  }

  @Test
  void nodeUpdatesStatusOfItsPodsPvcsOnly() throws Exception {
    String claims = "/api/v1/namespaces/n/persistentvolumeclaims";
    for (String name : new String[] {"mine", "theirs"}) {
      admin
          .post(
              claims,
              "{'metadata':{'name':'%s'},'spec':{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}}}}"
                  .formatted(name))
          .ok();
    }
    admin
        .post(
            PODS,
            "{'metadata':{'name':'with-claim'},'spec':{'nodeName':'kn1',%s,'volumes':[{'name':'v','persistentVolumeClaim':{'claimName':'mine'}}]}}"
                .formatted(CONTAINER))
        .ok();
    admin.await(PODS, event -> "with-claim".equals(event.stringAt("object", "metadata", "name")));
    String grown =
        "{'status':{'capacity':{'storage':'2Gi'},'conditions':[],'allocatedResourceStatuses':null}}";
    node.patch(claims + "/mine/status", "merge-patch", grown).ok();
    node.patch(claims + "/theirs/status", "merge-patch", grown).rejected(403);
  }

  @Test
  void nodeTokensMustBeBoundToItsPods() throws Exception {
    String volume =
        ",'volumes':[{'name':'v','projected':{'sources':[{'serviceAccountToken':{'path':'t','audience':'vault'}}]}}]";
    String pod =
        uid(
            admin
                .post(
                    PODS,
                    "{'metadata':{'name':'with-token'},'spec':{'nodeName':'kn1',%s%s}}"
                        .formatted(CONTAINER, volume))
                .ok());
    admin.await(PODS, event -> "with-token".equals(event.stringAt("object", "metadata", "name")));
    assertThat(token("").rejected(403)).contains("not bound to a pod");
    String bound = "'boundObjectRef':{'kind':'Pod','apiVersion':'v1','name':'with-token'%s}";
    assertThat(token(bound.formatted("")).rejected(403)).contains("without a uid");
    String whole = bound.formatted(",'uid':'" + pod + "'");
    token(whole).ok();
    token(whole + ",'audiences':['vault']").ok();
    assertThat(token(whole + ",'audiences':['bank']").rejected(403)).contains("\"bank\"");
  }

  @Test
  void allowsAudiencesRequestedByCsiDrivers() throws Exception {
    admin
        .post(
            "/apis/storage.k8s.io/v1/csidrivers",
            "{'metadata':{'name':'vault.test'},'spec':{'tokenRequests':[{'audience':'safe'}]}}")
        .ok();
    String pod =
        uid(
            admin
                .post(
                    PODS,
                    "{'metadata':{'name':'driven'},'spec':{'nodeName':'kn1',%s,'volumes':[{'name':'v','csi':{'driver':'vault.test'}}]}}"
                        .formatted(CONTAINER))
                .ok());
    admin.await(PODS, event -> "driven".equals(event.stringAt("object", "metadata", "name")));
    String bound =
        "'boundObjectRef':{'kind':'Pod','apiVersion':'v1','name':'driven','uid':'" + pod + "'}";
    token(bound + ",'audiences':['safe']").ok();
    token(bound + ",'audiences':['bank']").rejected(403);
  }

  private static TestClient.Response token(String spec) throws Exception {
    return node.post(
        "/api/v1/namespaces/n/serviceaccounts/default/token", "{'spec':{" + spec + "}}");
  }

  @Test
  void nodeCannotSetReservedLabels() throws Exception {
    String mine = NODES + "/kn1";
    String labels = "{'metadata':{'labels':{'%s':%s}}}";
    admin
        .patch(mine, "merge-patch", labels.formatted("node-restriction.kubernetes.io/x", "'1'"))
        .ok();
    for (String refused :
        new String[] {
          labels.formatted("node-restriction.kubernetes.io/x", "null"),
          labels.formatted("node-role.kubernetes.io/control-plane", "''"),
          labels.formatted("k8s.io/x", "'1'")
        }) {
      assertThat(node.patch(mine, "merge-patch", refused).rejected(403)).contains("labels");
    }
    node.patch(mine, "merge-patch", labels.formatted("topology.kubernetes.io/zone", "'a'")).ok();
    node.patch(mine, "merge-patch", labels.formatted("example.com/x", "'1'")).ok();
    assertThat(
            node.patch(
                    mine,
                    "merge-patch",
                    "{'metadata':{'ownerReferences':[{'apiVersion':'v1','kind':'Node','name':'x','uid':'1'}]}}")
                .rejected(403))
        .contains("ownerReferences");
  }

  /** Creates a pod bound to a node and waits until it is in the server's caches. */
  private static void bind(String name, String where, String spec) throws Exception {
    admin
        .post(
            PODS,
            "{'metadata':{'name':'%s'},'spec':{'nodeName':'%s',%s%s}}"
                .formatted(name, where, CONTAINER, spec))
        .ok();
    admin.await(PODS, event -> name.equals(event.stringAt("object", "metadata", "name")));
  }

  /** An escaped comma in a value must not start a new selector term. */
  @Test
  void fieldSelectorCannotBypassResourceNameRestriction() throws Exception {
    admin.post("/api/v1/namespaces/n/secrets", "{'metadata':{'name':'s3'}}").ok();
    bind("with-secret", "kn1", ",'volumes':[{'name':'v','secret':{'secretName':'s3'}}]");
    String secrets = "/api/v1/namespaces/n/secrets?fieldSelector=";
    node.get(secrets + "metadata.name%3Ds3").ok();
    node.get(secrets + "type!%3Dx%5C%2Cmetadata.name%3Ds3").rejected(403);
  }

  @Test
  void nodeEvictsItsOwnPods() throws Exception {
    for (String where : new String[] {"kn1", "other"}) {
      bind("evicted-from-" + where, where, "");
    }
    String eviction = "{'metadata':{'name':'evicted-from-%s'}}";
    assertThat(
            node.post(PODS + "/evicted-from-other/eviction", eviction.formatted("other"))
                .rejected(403))
        .contains("bound to itself");
    node.post(PODS + "/evicted-from-kn1/eviction", eviction.formatted("kn1")).ok();
  }

  @Test
  void nodeCannotActForAnotherNode() throws Exception {
    String leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    String drivers = "/apis/storage.k8s.io/v1/csinodes";
    for (String path : new String[] {leases, drivers}) {
      String object = "{'metadata':{'name':'%s'},'spec':{%s}}";
      String spec = path.equals(drivers) ? "'drivers':[]" : "";
      node.post(path, object.formatted("other", spec)).rejected(403);
      node.post(path, object.formatted("kn1", spec)).ok();
    }
  }
}
