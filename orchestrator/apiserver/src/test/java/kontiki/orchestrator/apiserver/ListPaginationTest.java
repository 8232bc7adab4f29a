package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests paginated lists: their consistency under concurrent writes and their cost to the datastore.
 */
@Tag("long")
class ListPaginationTest {
  /** The number of keys that the datastore has read or counted for lists. */
  private static final AtomicLong KEYS_SCANNED = new AtomicLong();

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;

  /** The existing objects, and whether each has the label. */
  private final SortedMap<String, Boolean> existing = new TreeMap<>();

  private String path = "";

  @BeforeAll
  static void start() throws Exception {
    Storage store = new MemoryStorage();
    Storage counting =
        (Storage)
            Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.class},
                (_, method, arguments) -> {
                  Object response = method.invoke(store, arguments);
                  if (response instanceof Storage.Page page) {
                    KEYS_SCANNED.addAndGet(page.entries().size() + page.remaining());
                  }
                  return response;
                });
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), counting);
    client = new TestClient(server);
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private void inNamespace(String name) throws Exception {
    client.post("/api/v1/namespaces", "{'metadata':{'name':'" + name + "'}}").ok();
    path = "/api/v1/namespaces/" + name + "/configmaps";
  }

  /** Creates the object if it is absent and deletes it otherwise. */
  private void toggle(int number, boolean chosen) throws Exception {
    String name = "m%04d".formatted(number);
    if (existing.remove(name) != null) {
      client.delete(path + "/" + name).ok();
    } else {
      String map = "{'metadata':{'name':'%s','labels':{'chosen':'%s'}}}";
      client.post(path, map.formatted(name, chosen)).ok();
      existing.put(name, chosen);
    }
  }

  private interface BetweenPages {
    void run() throws Exception;
  }

  private void assertComplete(int limit, boolean selects, BetweenPages meanwhile) throws Exception {
    List<String> wanted =
        existing.keySet().stream()
            .filter(name -> !selects || Boolean.TRUE.equals(existing.get(name)))
            .toList();
    String query = path + "?limit=" + limit + (selects ? "&labelSelector=chosen%3Dtrue" : "");
    List<String> names = new ArrayList<>();
    String token = "";
    while (token != null) {
      JsonObject list = client.get(query + "&continue=" + token).ok();
      list.objects("items").forEach(item -> names.add(item.stringAt("metadata", "name")));
      token = list.stringAt("metadata", "continue");
      if (token != null) {
        assertThat(list.objects("items")).hasSize(limit);
        assertThat(list.integerAt("metadata", "remainingItemCount"))
            .isEqualTo(selects ? null : Long.valueOf(wanted.size() - (long) names.size()));
        meanwhile.run();
      }
    }
    assertThat(names).isEqualTo(wanted);
  }

  @Test
  void pagesOfLargeObjectsEndAt32MiB() throws Exception {
    inNamespace("large");
    for (int i = 10; i < 90; i++) {
      client
          .post(
              path,
              "{'metadata':{'name':'m%d'},'data':{'a':'%s'}}".formatted(i, "x".repeat(1_000_000)))
          .ok();
    }
    for (String selector : List.of("", "&labelSelector=!absent")) {
      List<String> pages = new ArrayList<>();
      for (String token = ""; token != null; ) {
        JsonObject list = client.get(path + "?limit=500" + selector + "&continue=" + token).ok();
        List<JsonObject> items = list.objects("items");
        pages.add(items.getFirst().stringAt("metadata", "name") + "+" + items.size());
        if (pages.size() == 2 && selector.isEmpty()) {
          assertThat(list.integerAt("metadata", "remainingItemCount")).isEqualTo(12);
        }
        token = list.stringAt("metadata", "continue");
      }
      assertThat(pages).containsExactly("m10+34", "m44+34", "m78+12");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void pagesFormConsistentSnapshot(int seed) throws Exception {
    Random random = new Random(seed);
    inNamespace("changing-" + seed);
    BetweenPages changes =
        () -> {
          for (int i = 0; i < 8; i++) {
            toggle(random.nextInt(60), random.nextBoolean());
          }
        };
    for (int i = 0; i < 6; i++) {
      changes.run();
    }
    assertComplete(1 + seed, false, changes);
    assertComplete(1 + seed, true, changes);
  }

  @Test
  void scansEachKeyAboutOnceRegardlessOfPageCount() throws Exception {
    int count = 1_200;
    inNamespace("long");
    for (int number = 0; number < count; number++) {
      toggle(number, number % 550 < 2);
    }
    for (boolean selects : List.of(false, true)) {
      long before = KEYS_SCANNED.get();
      assertComplete(selects ? 2 : 20, selects, () -> {});
      assertThat(KEYS_SCANNED.get() - before)
          .as("with a selector: %s", selects)
          .isLessThan(3L * count);
    }
  }
}
