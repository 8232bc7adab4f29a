package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lifecycle of CRDs and custom resources on in-memory storage. Tests that correspond to a
 * Kubernetes conformance test use its name.
 */
class CustomResourceTest {
  private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

  private static final String SPEC =
      "'spec':{'type':'object','required':['size'],'properties':{"
          + "'size':{'type':'integer','minimum':1},'color':{'type':'string','default':'red'},"
          + "'replicas':{'type':'integer'},"
          + "'parts':{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['name'],"
          + "'items':{'type':'object','required':['name'],'properties':{'name':{'type':'string'},"
          + "'image':{'type':'string'}}}}}}";

  @TempDir static Path directory;

  private static final Storage STORAGE = new MemoryStorage();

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

  private static String version(String name, boolean storage, String more) {
    return ("{'name':'%s','served':true,'storage':%s,%s'schema':{'openAPIV3Schema':{'type':'object',"
                + "'properties':{%s,'status':{'type':'object','x-kubernetes-preserve-unknown-fields':true}}}}}")
        .formatted(name, storage, more, SPEC);
  }

  private static String crd(String plural, String kind, String versions) {
    return ("{'apiVersion':'apiextensions.k8s.io/v1','kind':'CustomResourceDefinition',"
                + "'metadata':{'name':'%1$s.test.example.com','labels':{'kind':'%2$s'}},"
                + "'spec':{'group':'test.example.com','scope':'Namespaced','names':{'plural':'%1$s','kind':'%2$s',"
                + "'shortNames':['%1$sx'],'categories':['all']},'versions':[%3$s]}}")
        .formatted(plural, kind, versions);
  }

  /** Creates a CRD and returns the path of its objects once they are served. */
  private static String createCrd(String plural, String kind, String versions) throws Exception {
    client.post(CRDS, crd(plural, kind, versions)).ok();
    awaitServed(plural, 1);
    return "/apis/test.example.com/v1/namespaces/default/" + plural;
  }

  private static void awaitServed(String plural, long generation) throws Exception {
    client.await(
        CRDS + "?fieldSelector=metadata.name%3D" + plural + ".test.example.com",
        event ->
            event.toString().contains("\"InitialNamesAccepted\"")
                && Long.valueOf(generation)
                    .equals(event.integerAt("object", "status", "observedGeneration")));
  }

  private static String object(String kind, String name, String spec) {
    return "{'apiVersion':'test.example.com/v1','kind':'%s','metadata':{'name':'%s'},'spec':{%s}}"
        .formatted(kind, name, spec);
  }

  @Test
  @DisplayName(
      "CustomResourceDefinition resources Simple CustomResourceDefinition creating/deleting custom"
          + " resource definition objects works")
  void createsAndDeletesCrdWithItsObjects() throws Exception {
    String path = createCrd("comes", "Come", version("v1", true, ""));
    client.post(path, object("Come", "a", "'size':1")).ok();
    JsonObject marked = client.delete(CRDS + "/comes.test.example.com").ok();
    assertThat(marked.objectAt("metadata").strings("finalizers"))
        .containsExactly("customresourcecleanup.apiextensions.k8s.io");
    awaitDeleted("comes");
    client.get(path).rejected(404);
    path = createCrd("comes", "Come", version("v1", true, ""));
    assertThat(client.get(path).ok().objects("items")).isEmpty();
  }

  @Test
  void objectFinalizersBlockCrdDeletion() throws Exception {
    String path = createCrd("holds", "Hold", version("v1", true, ""));
    client.post(path, object("Hold", "a", "'size':1")).ok();
    client.patch(path + "/a", "merge-patch", "{'metadata':{'finalizers':['e.org/wait']}}").ok();
    String crd = CRDS + "/holds.test.example.com";
    client.delete(crd).ok();
    client.await(path, event -> event.at("object", "metadata", "deletionTimestamp") != null);
    client.post(path, object("Hold", "b", "'size':1")).rejected(403);
    client.get(crd).ok();
    client.patch(path + "/a", "merge-patch", "{'metadata':{'finalizers':null}}").ok();
    awaitDeleted("holds");
    client.get(path).rejected(404);
  }

  /** An older server may have accepted a CRD that this one rejects. */
  @Test
  void unwritableCrdDoesNotBlockOthers() throws Exception {
    createCrd("kept", "Keep", version("v1", true, ""));
    String key = "/registry/apiextensions.k8s.io/customresourcedefinitions/%s.test.example.com";
    JsonObject old =
        StorageCodec.decode(Objects.requireNonNull(STORAGE.get(key.formatted("kept")).entry()));
    old.remove("status");
    old.ensureObject("metadata").put("name", "bad.test.example.com");
    old.ensureObject("metadata").put("labels", JsonObject.of("kind", "not a label!"));
    STORAGE.create(key.formatted("bad"), StorageCodec.encode(old), Storage.NO_TTL);
    createCrd("later", "Later", version("v1", true, ""));
  }

  private static boolean isDeleted(JsonObject event) {
    return event.string("type", "").equals("DELETED");
  }

  @Test
  void crdStoredUnderLessStrictRulesStaysUsable() throws Exception {
    createCrd("models", "Model", version("v1", true, ""));
    String key = "/registry/apiextensions.k8s.io/customresourcedefinitions/%s.test.example.com";
    JsonObject model =
        StorageCodec.decode(Objects.requireNonNull(STORAGE.get(key.formatted("models")).entry()));
    // The key of the map list is no longer required, and the category is not a DNS label.
    JsonObject old =
        Json.parseObject(
            Json.writeText(model)
                .replace("model", "relic")
                .replace("Model", "Relic")
                .replace("\"required\":[\"name\"]", "\"required\":[\"image\"]")
                .replace("\"all\"", "\"A_b\""));
    old.ensureObject("status").remove("conditions");
    old.ensureObject("metadata").put("uid", "relics");
    STORAGE.create(key.formatted("relics"), StorageCodec.encode(old), Storage.NO_TTL);
    awaitServed("relics", 1);
    client
        .post(
            "/apis/test.example.com/v1/namespaces/default/relics", object("Relic", "a", "'size':1"))
        .ok();
    String crd = CRDS + "/relics.test.example.com";
    String add =
        "[{'op':'add','path':'/spec/versions/0/schema/openAPIV3Schema/properties/new','value':{'type':'%s'}}]";
    client.patch(crd, "json-patch", add.formatted("array")).rejected(422);
    client.patch(crd, "json-patch", add.formatted("string")).ok();
    client.delete(crd).ok();
    awaitDeleted("relics");
    client
        .post(CRDS, Json.writeText(old).replaceFirst("\"resourceVersion\":\"\\d+\",", ""))
        .rejected(422);
  }

  @Test
  void lastPageHasEmptyContinueToken() throws Exception {
    String path = createCrd("pages", "Page", version("v1", true, ""));
    assertThat(client.get(path).ok().at("metadata", "continue")).isEqualTo("");
    assertThat(client.get(CRDS).ok().at("metadata", "continue")).isNull();
  }

  @Test
  void objectMustStateItsKind() throws Exception {
    String path = createCrd("kinds", "Kind", version("v1", true, ""));
    client.post(path, "{'metadata':{'name':'a'},'spec':{'size':1}}").rejected(400);
    client.post(path, object("Other", "a", "'size':1")).rejected(422);
  }

  private static void awaitDeleted(String plural) throws Exception {
    String name = plural + ".test.example.com";
    JsonObject list = client.get(CRDS).ok();
    if (list.toString().contains("\"name\":\"" + name + "\"")) {
      client.await(
          CRDS + "?resourceVersion=" + list.stringAt("metadata", "resourceVersion"),
          event -> isDeleted(event) && name.equals(event.stringAt("object", "metadata", "name")));
    }
  }

  @Test
  @DisplayName(
      "CustomResourceDefinition Watch CustomResourceDefinition Watch watch on custom resource"
          + " definition objects")
  void watchesCustomResources() throws Exception {
    String path = createCrd("watches", "Watch", version("v1", true, ""));
    JsonObject made = client.post(path, object("Watch", "a", "'size':1")).ok();
    client.await(path, event -> event.string("type", "").equals("ADDED"));
    client.patch(path + "/a", "merge-patch", "{'spec':{'size':2}}").ok();
    client.delete(path + "/a").ok();
    String after = path + "?resourceVersion=" + made.stringAt("metadata", "resourceVersion");
    assertThat(client.await(after, event -> true).string("type")).isEqualTo("MODIFIED");
    client.await(after, CustomResourceTest::isDeleted);
  }

  @Test
  @DisplayName(
      "CustomResourceDefinition resources custom resource defaulting for requests and from storage"
          + " works")
  void appliesDefaults() throws Exception {
    String bare = version("v1", true, "").replace(",'default':'red'", "");
    String path = createCrd("fills", "Fill", bare);
    client.post(path, object("Fill", "old", "'size':1")).ok();
    assertThat(client.get(path + "/old").ok().at("spec", "color")).isNull();
    String name = CRDS + "/fills.test.example.com";
    String property = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/color";
    client
        .patch(
            name,
            "json-patch",
            "[{'op':'add','path':'%s/default','value':'blue'}]".formatted(property))
        .ok();
    awaitServed("fills", 2);
    assertThat(client.get(path + "/old").ok().at("spec", "color")).isEqualTo("blue");
    assertThat(client.get(path).ok().toString()).contains("\"color\":\"blue\"");
    JsonObject made = client.post(path, object("Fill", "new", "'size':1")).ok();
    assertThat(made.at("spec", "color")).isEqualTo("blue");
  }

  @Test
  @DisplayName(
      "FieldValidation should create/apply an invalid CR with extra properties for CRD with"
          + " validation schema")
  void validatesAgainstSchema() throws Exception {
    String path = createCrd("checks", "Check", version("v1", true, ""));
    String extra = object("Check", "a", "'size':1,'foo':2");
    assertThat(client.post(path + "?fieldValidation=Strict", extra).rejected(400))
        .endsWith("strict decoding error: unknown field \"spec.foo\"");
    TestClient.Response warned = client.post(path, extra);
    assertThat(warned.ok().at("spec", "foo")).isNull();
    assertThat(warned.warnings()).contains("unknown field \\\"spec.foo\\\"");
    assertThat(client.post(path, object("Check", "b", "'size':0")).rejected(422))
        .isEqualTo(
            "Check.test.example.com \"b\" is invalid: spec.size: Invalid value: 0: spec.size in"
                + " body should be greater than or equal to 1");
    client.patch(path + "/a", "strategic-merge-patch", "{'spec':{'size':2}}").rejected(415);
  }

  @Test
  @DisplayName(
      "CustomResourceFieldSelectors CustomResourceFieldSelectors MUST list and watch custom"
          + " resources matching the field selector")
  void supportsFieldSelectors() throws Exception {
    String fields = "'selectableFields':[{'jsonPath':'.spec.color'}],";
    String path = createCrd("selects", "Select", version("v1", true, fields));
    client.post(path, object("Select", "a", "'size':1")).ok();
    client.post(path, object("Select", "b", "'size':1,'color':'green'")).ok();
    assertThat(client.get(path + "?fieldSelector=spec.color%3Dgreen").ok().objects("items"))
        .extracting(item -> item.stringAt("metadata", "name"))
        .containsExactly("b");
    client.get(path + "?fieldSelector=spec.size%3D1").rejected(400);
  }

  @Test
  @DisplayName("AggregatedDiscovery should support raw aggregated discovery request for CRDs")
  void appearsInDiscoveryAndOpenApi() throws Exception {
    createCrd("finds", "Find", version("v1", true, "") + "," + version("v2alpha1", false, ""));
    JsonObject resources = client.get("/apis/test.example.com/v2alpha1").ok();
    assertThat(resources.toString()).contains("\"findsx\"", "\"categories\":[\"all\"]");
    assertThat(client.get("/apis").ok().toString()).contains("test.example.com/v2alpha1");
    String spec = client.get("/openapi/v3/apis/test.example.com/v1").ok().toString();
    assertThat(spec).contains("com.example.test.v1.Find", "\"minimum\":1");
    assertThat(client.get("/openapi/v2").ok().toString()).contains("com.example.test.v1.Find");
  }

  @Test
  void supportsStatusScaleAndPrinterColumns() throws Exception {
    String more =
        "'subresources':{'status':{},'scale':{'specReplicasPath':'.spec.replicas',"
            + "'statusReplicasPath':'.status.replicas'}},'additionalPrinterColumns':["
            + "{'name':'Size','type':'integer','jsonPath':'.spec.size'}],";
    String path = createCrd("scales", "Scale1", version("v1", true, more));
    String whole =
        object("Scale1", "a", "'size':1,'replicas':2")
            .replace("'spec'", "'status':{'replicas':9},'spec'");
    assertThat(client.post(path, whole).ok().get("status")).isNull();
    client
        .patch(path + "/a/status", "merge-patch", "{'status':{'replicas':1},'spec':{'size':7}}")
        .ok();
    client.patch(path + "/a/scale", "merge-patch", "{'spec':{'replicas':5}}").ok();
    JsonObject scale = client.get(path + "/a/scale").ok();
    assertThat(scale.integerAt("spec", "replicas")).isEqualTo(5);
    assertThat(scale.integerAt("status", "replicas")).isEqualTo(1);
    JsonObject now = client.get(path + "/a").ok();
    assertThat(now.integerAt("spec", "size")).isEqualTo(1);
    assertThat(now.integerAt("metadata", "generation")).isEqualTo(2);
    JsonObject table = client.table(path).ok();
    assertThat(table.objects("rows").getFirst().list("cells")).containsExactly("a", 1L);
  }

  @Test
  void applyMergesListsByKey() throws Exception {
    String path = createCrd("applies", "Apply", version("v1", true, "")) + "/a";
    String config = object("Apply", "a", "'size':1,'parts':[{'name':'%s','image':'%s'}]");
    client.patch(path + "?fieldManager=one", "apply-patch", config.formatted("x", "1")).ok();
    String other = object("Apply", "a", "'parts':[{'name':'y','image':'1'}]");
    JsonObject both = client.patch(path + "?fieldManager=two", "apply-patch", other).ok();
    assertThat(both.objectAt("spec").objects("parts")).hasSize(2);
    String taken = object("Apply", "a", "'parts':[{'name':'x','image':'2'}]");
    assertThat(client.patch(path + "?fieldManager=two", "apply-patch", taken).rejected(409))
        .contains("conflict with \"one\"", ".spec.parts[name=\"x\"].image");
  }

  @Test
  void servesSameObjectInAllVersions() throws Exception {
    String path =
        createCrd(
            "turns",
            "Turn",
            version("v1", true, "")
                + ","
                + version("v2", false, "'deprecated':true,")
                + ","
                + version("v3", false, ""));
    client.post(path, object("Turn", "a", "'size':1")).ok();
    TestClient.Response other = client.get(path.replace("/v1/", "/v2/") + "/a");
    assertThat(other.ok().string("apiVersion")).isEqualTo("test.example.com/v2");
    assertThat(other.warnings())
        .contains("test.example.com/v2 Turn is deprecated; use test.example.com/v3 Turn");
  }
}
