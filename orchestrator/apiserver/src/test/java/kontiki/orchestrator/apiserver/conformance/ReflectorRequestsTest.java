package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Replays the list and watch requests of client-go reflectors. */
@ExtendWith(ApiServerExtension.class)
class ReflectorRequestsTest {
  private static final String WATCH = "&allowWatchBookmarks=true&watch=true&timeoutSeconds=1";
  private static final int PAGE = 500;

  private static List<String> summarize(List<JsonObject> events) {
    return events.stream()
        .map(event -> event.string("type") + " " + ApiFixture.name(event.object("object")))
        .toList();
  }

  private static void create(ApiFixture api, String... names) throws Exception {
    for (String name : names) {
      api.create(api.namespacedPath("v1/configmaps"), "'metadata':{'name':'" + name + "'}");
    }
  }

  @Test
  void watchesAfterListFromCache(ApiFixture api) throws Exception {
    create(api, "a", "b");
    String maps = api.namespacedPath("v1/configmaps") + "?";
    JsonObject list = api.get(maps + "limit=500&resourceVersion=0");
    assertThat(list.objects("items")).hasSizeLessThanOrEqualTo(2);
    JsonObject newest = api.get(maps + "limit=500");
    assertThat(newest.objects("items")).hasSize(2);
    create(api, "c");
    List<JsonObject> events =
        api.client().watch(maps + "resourceVersion=" + ApiFixture.version(newest) + WATCH);
    assertThat(summarize(events)).containsExactly("ADDED c", "BOOKMARK null");
    JsonObject bookmark = events.getLast().object("object");
    assertThat(bookmark.string("kind")).isEqualTo("ConfigMap");
    create(api, "d");
    assertThat(
            summarize(
                api.client()
                    .watch(maps + "resourceVersion=" + ApiFixture.version(bookmark) + WATCH)))
        .containsExactly("ADDED d", "BOOKMARK null");
  }

  @Test
  void listsOneNameAtAPastRevision(ApiFixture api) throws Exception {
    create(api, "twin", "twin-2");
    String maps = api.namespacedPath("v1/configmaps");
    String query =
        "?resourceVersionMatch=Exact&resourceVersion="
            + ApiFixture.version(api.get(maps))
            + "&fieldSelector=metadata.name%3D";
    create(api, "twi");
    assertThat(api.get(maps + query + "twin").objects("items")).hasSize(1);
    assertThat(api.get(maps + query + "twi").objects("items")).isEmpty();
    assertThat(api.get("/api/v1/configmaps" + query + "twin").objects("items")).hasSize(1);
  }

  @Test
  void paginatesLongList(ApiFixture api) throws Exception {
    int count = PAGE + 3;
    for (int i = 0; i < count; i++) {
      create(api, "m" + i);
    }
    String maps = api.namespacedPath("v1/configmaps") + "?limit=" + PAGE;
    JsonObject first = api.get(maps);
    assertThat(first.objects("items")).hasSize(PAGE);
    JsonObject second = api.get(maps + "&continue=" + first.stringAt("metadata", "continue"));
    assertThat(second.objects("items")).hasSize(count - PAGE);
    assertThat(ApiFixture.version(second)).isEqualTo(ApiFixture.version(first));
    JsonObject cached = api.get(maps + "&resourceVersion=0");
    assertThat(cached.stringAt("metadata", "continue"))
        .as("the watch cache does not paginate")
        .isNull();
  }

  @Test
  void watchSendsInitialEvents(ApiFixture api) throws Exception {
    create(api, "a", "b");
    String maps = api.namespacedPath("v1/configmaps") + "?sendInitialEvents=true";
    List<JsonObject> events =
        api.client().watch(maps + "&resourceVersionMatch=NotOlderThan" + WATCH);
    assertThat(summarize(events.subList(0, 3)))
        .containsExactly("ADDED a", "ADDED b", "BOOKMARK null");
    JsonObject end = events.get(2).object("object");
    assertThat(ApiFixture.annotation(end, "k8s.io/initial-events-end")).isEqualTo("true");
    create(api, "c");
    assertThat(
            summarize(
                api.client()
                    .watch(
                        api.namespacedPath("v1/configmaps")
                            + "?resourceVersion="
                            + ApiFixture.version(end)
                            + WATCH)))
        .startsWith("ADDED c");
    assertThat(api.client().get(maps + WATCH).rejected(422))
        .isEqualTo(
            "ListOptions.meta.k8s.io \"\" is invalid: resourceVersionMatch: Forbidden:"
                + " sendInitialEvents requires setting resourceVersionMatch to NotOlderThan");
  }

  /** As after a restart, when the server has no history from before it started. */
  @Test
  void expiredWatchRequiresRelist(ApiFixture api) throws Exception {
    MemoryStorage storage = new MemoryStorage();
    String path = "/api/v1/namespaces/default/configmaps";
    String maps = path + "?";
    String old;
    try (TestApiServer server = TestApiServer.start(api.directory(), api.server().pki(), storage);
        TestClient client = new TestClient(server)) {
      client.post(path, "{'metadata':{'name':'a'}}").ok();
      old = ApiFixture.version(client.get(path).ok());
      client.delete(path + "/a").ok();
      client.post(path, "{'metadata':{'name':'b'}}").ok();
    }
    storage.compact(storage.currentRevision());
    try (TestApiServer server = TestApiServer.start(api.directory(), api.server().pki(), storage);
        TestClient client = new TestClient(server)) {
      List<JsonObject> events = client.watch(maps + "resourceVersion=" + old + WATCH);
      assertThat(events).hasSize(1);
      JsonObject error = events.getFirst();
      assertThat(error.string("type")).isEqualTo("ERROR");
      assertThat(error.integerAt("object", "code")).isEqualTo(410);
      assertThat(error.stringAt("object", "reason")).isEqualTo("Expired");
      JsonObject list = client.get(maps + "resourceVersion=" + old).ok();
      List<String> names = new ArrayList<>();
      list.objects("items").forEach(item -> names.add(ApiFixture.name(item)));
      assertThat(names).containsExactly("b");
      client.post(path, "{'metadata':{'name':'c'}}").ok();
      assertThat(
              summarize(client.watch(maps + "resourceVersion=" + ApiFixture.version(list) + WATCH)))
          .startsWith("ADDED c");
    }
  }
}
