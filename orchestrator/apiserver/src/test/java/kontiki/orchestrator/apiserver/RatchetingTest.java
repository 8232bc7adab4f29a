package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests objects in the datastore that today's validation would refuse. */
class RatchetingTest {
  private static final String CORE = "/api/v1/namespaces/default/";
  private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
  private static final String POD_SPEC =
      "{'containers':[{'name':'c','image':'i','env':[{'name':'A','value':'1'}]}]}";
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

  /** Puts a changed form of a valid object directly in the datastore, and returns its path. */
  private static String store(String collection, String body, Consumer<JsonObject> change)
      throws Exception {
    JsonObject object = client.post(collection + "?dryRun=All", body).ok();
    change.accept(object);
    String name = object.ensureObject("metadata").string("name", "");
    String group = collection.startsWith(CORE) ? "core" : collection.split("/", -1)[2];
    String resource = collection.substring(collection.lastIndexOf('/'));
    String key = "/registry/" + group + resource + "/default/" + name;
    assertThat(STORAGE.create(key, StorageCodec.encode(object), Storage.NO_TTL))
        .isInstanceOf(Storage.WriteResult.Written.class);
    return collection + "/" + name;
  }

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  private static TestClient.Response merge(String path, String patch) throws Exception {
    return client.patch(path, "merge-patch", patch);
  }

  private static TestClient.Response containers(String path, String containers) throws Exception {
    return merge(path, "{'spec':{'template':{'spec':{'containers':[" + containers + "]}}}}");
  }

  private static String storeDeployment(String name, String container) throws Exception {
    return store(
        DEPLOYMENTS,
        "{'metadata':{'name':'%s'},'spec':{'selector':{'matchLabels':{'a':'b'}},'template':{'metadata':{'labels':{'a':'b'}},'spec':%s}}}"
            .formatted(name, POD_SPEC),
        object -> {
          JsonObject spec =
              object.ensureObject("spec").ensureObject("template").ensureObject("spec");
          json(container).forEach(spec.objects("containers").getFirst()::put);
        });
  }

  @Test
  void otherFieldsAndSubresourcesStayUpdatable() throws Exception {
    String path = storeDeployment("other", "{'imagePullPolicy':'Maybe'}");

    client.put(path, client.get(path).ok()).ok();
    merge(path, "{'metadata':{'labels':{'x':'y'}},'spec':{'paused':true}}").ok();
    merge(path + "/scale", "{'spec':{'replicas':3}}").ok();
    merge(path + "/status", "{'status':{'replicas':1}}").ok();
    containers(path, "{'name':'c','image':'new','imagePullPolicy':'Maybe'}").ok();

    assertThat(client.get(path).ok().at("spec", "replicas")).isEqualTo(3L);
    assertThat(merge(path, "{'spec':{'minReadySeconds':-1}}").rejected(422))
        .contains("spec.minReadySeconds")
        .doesNotContain("Maybe");
    client.delete(path).ok();
    client.get(path).rejected(404);
  }

  @Test
  void invalidItemMayMoveButNotChangeOrSpread() throws Exception {
    String path = storeDeployment("items", "{'imagePullPolicy':'Maybe'}");
    String stored = "{'name':'c','image':'i','imagePullPolicy':'Maybe'}";
    String copy = "{'name':'d','image':'i','imagePullPolicy':'Maybe'}";

    containers(path, stored.replace("Maybe", "Perhaps")).rejected(422);
    containers(path, copy).rejected(422);
    assertThat(containers(path, copy + "," + stored).rejected(422))
        .contains("containers[0].imagePullPolicy")
        .doesNotContain("containers[1]");
    containers(path, "{'name':'first','image':'i'}," + stored).ok();
    containers(path, "{'name':'c','image':'i'}").ok();
    containers(path, stored).rejected(422);
  }

  @Test
  void forbiddenValueMayNotChange() throws Exception {
    String probe = "'livenessProbe':{'exec':{'command':['a']},'tcpSocket':{'port':%d}}";
    String path = storeDeployment("forbidden", "{" + probe.formatted(80) + "}");

    containers(path, "{'name':'c','image':'new'," + probe.formatted(80) + "}").ok();
    assertThat(
            containers(path, "{'name':'c','image':'new'," + probe.formatted(81) + "}")
                .rejected(422))
        .contains("tcpSocket: Forbidden");
  }

  @Test
  void finalizersCanBeRemovedOneByOne() throws Exception {
    String path =
        store(
            CORE + "configmaps",
            "{'metadata':{'name':'finalizers'}}",
            object -> {
              object.put("data", json("{'bad key':'1'}"));
              json("{'labels':{'a':'bad value'},'finalizers':['a.b/first','unqualified']}")
                  .forEach(object.ensureObject("metadata")::put);
            });

    merge(path, "{'metadata':{'finalizers':['unqualified','unqualified']}}").rejected(422);
    client.delete(path).ok();
    merge(path, "{'metadata':{'finalizers':['unqualified']}}").ok();
    merge(path, "{'metadata':{'finalizers':null}}").ok();
    client.get(path).rejected(404);
  }

  @Test
  void immutableFieldsStayImmutableButMayGainDefaults() throws Exception {
    client.post(CORE + "serviceaccounts", "{'metadata':{'name':'pods'}}").ok();
    String path =
        store(
            CORE + "pods",
            "{'metadata':{'name':'pod'},'spec':{'serviceAccountName':'pods','containers':[{'name':'c','image':'i'}]}}",
            object -> object.ensureObject("spec").put("hostname", "Bad!").remove("schedulerName"));

    merge(
            path + "/ephemeralcontainers",
            "{'spec':{'ephemeralContainers':[{'name':'e','image':'i'}]}}")
        .ok();
    merge(path, "{'metadata':{'labels':{'a':'b'}}}").ok();
    assertThat(merge(path, "{'spec':{'hostname':'good'}}").rejected(422))
        .contains("pod updates may not change");
  }

  @Test
  void rulesThatSkipUnchangedObjectsAreRatcheted() throws Exception {
    String path =
        store(
            CORE + "endpoints",
            "{'metadata':{'name':'skipped'}}",
            object -> json("{'subsets':[{'addresses':[{'ip':'bad'}]}]}").forEach(object::put));

    merge(path, "{'subsets':[{'addresses':[{'ip':'192.0.2.7'},{'ip':'bad'}]}]}").ok();
    merge(path, "{'subsets':[{'addresses':[{'ip':'worse'}]}]}").rejected(422);
  }

  @Test
  void rulesOfStrategiesAreRatcheted() throws Exception {
    String path =
        store(
            CORE + "services",
            "{'metadata':{'name':'port'},'spec':{'type':'NodePort','ports':[{'port':80}]}}",
            object -> object.ensureObject("spec").objects("ports").getFirst().put("nodePort", 80L));

    merge(path, "{'spec':{'selector':{'a':'b'}}}").ok();
    merge(path, "{'spec':{'ports':[{'port':80,'nodePort':81}]}}").rejected(422);
  }
}
