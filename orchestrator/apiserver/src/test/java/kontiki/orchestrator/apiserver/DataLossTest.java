package kontiki.orchestrator.apiserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests and datastore states that must not cause data loss. */
class DataLossTest {
  private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
  private static final Storage STORAGE = new MemoryStorage();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), STORAGE);
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static TestClient.Response apply(String path, String manager, String body)
      throws Exception {
    return client.patch(path + "?fieldManager=" + manager, "apply-patch", body);
  }

  @Test
  void applyWithEmptyBlockRemovesOnlyOwnFields() throws Exception {
    String path = CONFIG_MAPS + "/blocks";
    String object =
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'blocks','labels':%1$s,'annotations':%1$s,'finalizers':%2$s},'data':%1$s}";
    apply(path, "a", object.formatted("{'a':'1'}", "['example.com/a']")).ok();
    apply(path, "b", object.formatted("{'b':'2'}", "['example.com/b']")).ok();

    for (int i = 0; i < 2; i++) {
      JsonObject after = apply(path, "b", object.formatted("null", "null")).ok();
      JsonObject kept = JsonObject.of("a", "1");
      assertThat(after.get("data")).isEqualTo(kept);
      assertThat(after.at("metadata", "labels")).isEqualTo(kept);
      assertThat(after.at("metadata", "annotations")).isEqualTo(kept);
      assertThat(after.listAt("metadata", "finalizers")).containsExactly("example.com/a");
    }
    assertThat(apply(path, "a", object.formatted("null", "null")).ok().has("data")).isFalse();
  }

  @Test
  void clearingAnotherManagersValueConflicts() throws Exception {
    String path = "/api/v1/namespaces/default/podtemplates/cleared";
    String object =
        "{'apiVersion':'v1','kind':'PodTemplate','metadata':{'name':'cleared'},'template':{'spec':{'containers':[{'name':'c','image':'i',%s}]}}}";
    apply(path, "a", object.formatted("'args':['x'],'workingDir':'/w'")).ok();
    for (String cleared :
        List.of("'args':null", "'args':[]", "'workingDir':null", "'workingDir':''")) {
      assertThat(apply(path, "b", object.formatted(cleared)).rejected(409))
          .contains("conflict with \"a\"");
    }
    assertThat(apply(path, "a", object.formatted("'args':null")).ok().toString())
        .doesNotContain("/w");
  }

  /** The Java Operator SDK sends this version to create an object without overwriting one. */
  @Test
  void applyWithResourceVersionOnlyCreates() throws Exception {
    String object =
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'once','resourceVersion':'1'}}";
    apply(CONFIG_MAPS + "/once", "a", object).ok();
    apply(CONFIG_MAPS + "/once", "a", object).rejected(409);
  }

  @Test
  void rejectsApplyForAnotherNamespace() throws Exception {
    String object =
        "{'apiVersion':'v1','kind':'ConfigMap','metadata':{'name':'elsewhere','namespace':'kube-system'}}";
    apply(CONFIG_MAPS + "/elsewhere", "a", object).rejected(400);
    client.get(CONFIG_MAPS + "/elsewhere").rejected(404);
  }

  @Test
  void rejectsMisspelledDryRunWithoutWriting() throws Exception {
    String path = CONFIG_MAPS + "/dry";
    JsonObject before = client.post(CONFIG_MAPS, "{'metadata':{'name':'dry'}}").ok();
    for (String target : List.of(path, CONFIG_MAPS)) {
      delete(target, "{'dryRun':['all']}").rejected(422);
      delete(target, "{'dryRun':['All','x']}").rejected(422);
      delete(target, "{'dryRun':'All'}").rejected(400);
      delete(target, "{'dryrun':['All']}").rejected(400);
      delete(target, "{'preconditions':{'uid':1}}").rejected(400);
      delete(target + "?dryRun=true", "").rejected(422);
      delete(target + "?dry-run=All", "").rejected(400);
    }
    delete(path + "?dryRun=&dryRun=All", "").ok();
    client.patch(path + "?dryRun=server", "merge-patch", "{'data':{'a':'b'}}").rejected(422);
    client
        .post(
            "/api/v1/namespaces/default/pods/p/eviction",
            "{'metadata':{'name':'p'},'deleteOptions':{'dryRun':['all']}}")
        .rejected(422);
    assertThat(client.get(path).ok()).isEqualTo(before);
  }

  @Test
  void honorsOrphanDependentsQueryParameter() throws Exception {
    client.post(CONFIG_MAPS, "{'metadata':{'name':'owner'}}").ok();
    assertThat(
            delete(CONFIG_MAPS + "/owner?orphanDependents=true", "")
                .ok()
                .listAt("metadata", "finalizers"))
        .containsExactly("orphan");
  }

  private static TestClient.Response delete(String path, String body) throws Exception {
    return client.send("DELETE", path, "application/json", body.replace('\'', '"'));
  }

  private static String crd(String plural, String property) {
    return ("{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition','metadata':{'name':'%1$s.example.com'},"
                + "'spec':{'group':'example.com','scope':'Cluster','names':{'plural':'%1$s','kind':'K%1$s'},'versions':[{'name':'v1',"
                + "'served':true,'storage':true,'schema':{'openAPIV3Schema':{'type':'object','properties':{'n':%2$s}}}}]}}")
        .formatted(plural, property);
  }

  private static void awaitServed(String plural, int generation) throws Exception {
    client.await(
        CRDS + "?fieldSelector=metadata.name%3D" + plural + ".example.com",
        event ->
            Long.valueOf(generation)
                .equals(event.integerAt("object", "status", "observedGeneration")));
  }

  @Test
  void crdWithBoundsAndItsObjectsCanBeAppliedTwice() throws Exception {
    String path = CRDS + "/bounds.example.com";
    String crd =
        crd(
            "bounds",
            "{'type':'number','minimum':0,'maximum':9223372036854775807,'multipleOf':1.0}");
    apply(path, "helm", crd).ok();
    awaitServed("bounds", 1);
    assertThat(apply(path, "helm", crd).ok().integerAt("metadata", "generation")).isEqualTo(1);
    assertThat(
            client
                .patch(path, "merge-patch", "{'metadata':{'labels':{'a':'b'}}}")
                .ok()
                .integerAt("metadata", "generation"))
        .isEqualTo(1);

    String object =
        "{'apiVersion':'example.com/v1','kind':'Kbounds','metadata':{'name':'one'},'n':2.0}";
    apply("/apis/example.com/v1/bounds/one", "a", object).ok();
    assertThat(
            apply("/apis/example.com/v1/bounds/one", "b", object)
                .ok()
                .integerAt("metadata", "generation"))
        .isEqualTo(1);
  }

  @Test
  void storedStatusManagerOwningSpecCausesNoConflict() throws Exception {
    String path = CRDS + "/olds.example.com";
    apply(path, "helm", crd("olds", "{'type':'integer','minimum':1}")).ok();
    awaitServed("olds", 1);
    rewriteStored(
        "olds",
        crd ->
            crd.listAt("metadata", "managedFields")
                .objects()
                .getLast()
                .object("fieldsV1")
                .put("f:spec", Json.parseObject("{\"f:versions\":{}}")));
    client.await(CRDS, event -> event.toString().contains("\"f:spec\":{\"f:versions\":{}}"));

    apply(path, "helm", crd("olds", "{'type':'integer','minimum':2}")).ok();
  }

  @Test
  void rejectsOversizedPatternButKeepsStoredObjectsReadable() throws Exception {
    String nested = "((a{1000}){1000}){1000}";
    assertThat(
            client
                .post(CRDS, crd("larges", "{'type':'string','pattern':'" + nested + "'}"))
                .rejected(422))
        .contains("invalid repeat count");
    String large = "{'pattern':'" + "a{1000}".repeat(19) + "'}";
    String many =
        "{'type':'string','allOf':[" + String.join(",", Collections.nCopies(120, large)) + "]}";
    assertThat(client.post(CRDS, crd("larges", many)).rejected(422))
        .contains("patterns of all schemas");

    client.post(CRDS, crd("larges", "{'type':'string','pattern':'a'}")).ok();
    awaitServed("larges", 1);
    String objects = "/apis/example.com/v1/larges";
    String object =
        "{'apiVersion':'example.com/v1','kind':'Klarges','metadata':{'name':'%s'},'n':'a'}";
    client.post(objects, object.formatted("old")).ok();
    rewriteStored(
        "larges",
        crd -> {
          crd.object("metadata").put("generation", 2);
          crd.listAt("spec", "versions")
              .objects()
              .getFirst()
              .objectAt("schema", "openAPIV3Schema", "properties", "n")
              .put("pattern", nested);
        });
    awaitServed("larges", 2);
    assertThat(client.post(objects, object.formatted("new")).rejected(422))
        .contains("must be fixed");
    client.patch(objects + "/old", "merge-patch", "{'metadata':{'labels':{'a':'b'}}}").ok();
    client.delete(objects + "/old").ok();
  }

  /** Stores a CRD as an earlier release could have written it. */
  private static void rewriteStored(String plural, Consumer<JsonObject> change) {
    String key =
        "/registry/apiextensions.k8s.io/customresourcedefinitions/" + plural + ".example.com";
    Storage.WriteResult result;
    do {
      Storage.Entry entry = Objects.requireNonNull(STORAGE.get(key).entry());
      JsonObject crd = Json.parseObject(entry.value());
      change.accept(crd);
      result = STORAGE.replace(key, Json.write(crd), entry.revision(), Storage.NO_TTL);
    } while (result instanceof Storage.WriteResult.Conflict);
  }

  @Test
  void rejectsKubeApiserverDatastoreWithoutWriting() throws Exception {
    Storage foreign = new MemoryStorage();
    foreign.create("/registry/namespaces/default", "k8s\0".getBytes(UTF_8), Storage.NO_TTL);
    long revision = foreign.currentRevision();
    try (TestApiServer refusing =
            TestApiServer.startWithoutWaiting(
                directory, server.pki(), foreign, TestApiServer.DEFAULT_ACCESS);
        TestClient other = new TestClient(refusing)) {
      assertThat(refusing.server().foreignStoreDetected().toCompletableFuture().get())
          .hasMessageContaining("holds a kube-apiserver cluster");
      assertThat(other.get("/readyz").code()).isEqualTo(500);
      assertThat(foreign.currentRevision()).isEqualTo(revision);
    }
  }
}
