package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.StorageCodec;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes start from the watch cache, and must be correct while it lags behind the datastore. */
class StaleCacheTest {
  private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
  private static final String KEYS = "/registry/core/configmaps/default/";
  private static final Storage STORAGE = new MemoryStorage();

  /** The keys whose changes no longer reach the cache. */
  private static final Set<String> LAGGING = ConcurrentHashMap.newKeySet();

  @TempDir static Path directory;
  private static TestApiServer server;
  private static TestClient client;

  private record LaggingListener(Storage.Listener cache) implements Storage.Listener {
    @Override
    public void changed(List<Storage.Event> events, long revision) {
      cache.changed(
          events.stream().filter(event -> !LAGGING.contains(event.key())).toList(), revision);
    }

    @Override
    public void ended(Storage.WatchEnd end) {
      cache.ended(end);
    }
  }

  @BeforeAll
  static void start() throws Exception {
    Storage lagging =
        (Storage)
            Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("watch")) {
                    arguments[2] = new LaggingListener((Storage.Listener) arguments[2]);
                  }
                  return method.invoke(STORAGE, arguments);
                });
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), lagging);
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static JsonObject create(String name) throws Exception {
    return client.post(CONFIG_MAPS, "{'metadata':{'name':'" + name + "'},'data':{'a':'1'}}").ok();
  }

  private static TestClient.Response patch(String name, String patch) throws Exception {
    return client.patch(CONFIG_MAPS + "/" + name, "merge-patch", patch);
  }

  private static Storage.Entry stored(String name) {
    return STORAGE.get(KEYS + name).entry();
  }

  @Test
  void patchBackToTheCachedValueIsStored() throws Exception {
    JsonObject original = create("back");
    LAGGING.add(KEYS + "back");
    patch("back", "{'data':{'a':'2'}}").ok();

    assertThat(patch("back?dryRun=All", "{'data':{'b':'3'}}").ok().at("data", "a")).isEqualTo("2");
    client.put(CONFIG_MAPS + "/back", original).rejected(409);
    patch("back", "{'data':{'a':'1'}}").ok();

    assertThat(StorageCodec.decode(stored("back")).at("data", "a")).isEqualTo("1");
  }

  @Test
  void deleteRespectsANewFinalizer() throws Exception {
    create("kept");
    LAGGING.add(KEYS + "kept");
    patch("kept", "{'metadata':{'finalizers':['example.com/a']}}").ok();

    client.delete(CONFIG_MAPS + "/kept").ok();

    assertThat(StorageCodec.decode(stored("kept")).at("metadata", "deletionTimestamp")).isNotNull();
  }

  @Test
  void deleteRemovesARecreatedObject() throws Exception {
    String path = CONFIG_MAPS + "/again";
    create("again");
    patch("again", "{'metadata':{'finalizers':['example.com/a']}}").ok();
    client.delete(path).ok();
    LAGGING.add(KEYS + "again");
    patch("again", "{'metadata':{'finalizers':null}}").ok();
    client.delete(path).rejected(404);
    patch("again", "{}").rejected(404);

    create("again");
    client.delete(path).ok();
    assertThat(stored("again")).isNull();

    String options = "{'preconditions':{'uid':'" + create("again").at("metadata", "uid") + "'}}";
    client.send("DELETE", path, "application/json", options.replace('\'', '"')).ok();
    assertThat(stored("again")).isNull();
  }
}
