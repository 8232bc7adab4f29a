package kontiki.orchestrator.apiserver.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Watches of ConfigMaps. */
@ExtendWith(ApiServerExtension.class)
class WatchersTest {
  private static final String MERGE = "merge-patch";

  private static String labelled(String name, String label) {
    return "'metadata':{'name':'%s','labels':{'watch':'%s'}},'data':{'n':'0'}"
        .formatted(name, label);
  }

  /** Returns the first events of a watch, each as its type, name and value of n. */
  private static List<String> events(ApiFixture api, String query, int count) throws Exception {
    List<String> events = new ArrayList<>();
    api.client()
        .await(
            api.namespacedPath("v1/configmaps") + "?" + query,
            event -> {
              JsonObject map = event.object("object");
              events.add(
                  event.string("type")
                      + " "
                      + ApiFixture.name(map)
                      + " "
                      + map.stringAt("data", "n"));
              return events.size() == count;
            });
    return events;
  }

  private static JsonObject set(ApiFixture api, String name, int n) throws Exception {
    String path = api.namespacedPath("v1/configmaps") + "/" + name;
    return api.client().patch(path, MERGE, "{'data':{'n':'" + n + "'}}").ok();
  }

  @Test
  @DisplayName("Watchers should observe add, update, and delete watch notifications on configmaps")
  void watchReportsOnlySelectedObjects(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    String begin = "&resourceVersion=" + ApiFixture.version(api.get(maps));
    api.create(maps, labelled("a", "A"));
    set(api, "a", 1);
    api.create(maps, labelled("b", "B"));
    set(api, "a", 2);
    api.client().delete(maps + "/a").ok();
    api.client().delete(maps + "/b").ok();
    List<String> ofA = List.of("ADDED a 0", "MODIFIED a 1", "MODIFIED a 2", "DELETED a 2");
    assertThat(events(api, "labelSelector=watch%3DA" + begin, 4)).isEqualTo(ofA);
    assertThat(events(api, "labelSelector=watch%3DB" + begin, 2))
        .containsExactly("ADDED b 0", "DELETED b 0");
    assertThat(events(api, "labelSelector=watch+in+(A,B)" + begin, 6))
        .containsAll(ofA)
        .startsWith("ADDED a 0", "MODIFIED a 1", "ADDED b 0")
        .endsWith("DELETED b 0");
  }

  @Test
  void watchFromVersionZeroWithoutInitialEventsStartsNow(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    api.create(maps, labelled("a", "A"));
    String query =
        "?watch=true&timeoutSeconds=1&allowWatchBookmarks=true&resourceVersion=0"
            + "&sendInitialEvents=false&resourceVersionMatch=NotOlderThan";
    assertThat(api.client().watch(maps + query))
        .isNotEmpty()
        .allSatisfy(event -> assertThat(event.string("type")).isEqualTo("BOOKMARK"));
  }

  @Test
  @DisplayName("Watchers should be able to start watching from a specific resource version")
  void watchStartsAtResourceVersion(ApiFixture api) throws Exception {
    api.create(api.namespacedPath("v1/configmaps"), labelled("a", "A"));
    JsonObject first = set(api, "a", 1);
    set(api, "a", 2);
    api.client().delete(api.namespacedPath("v1/configmaps") + "/a").ok();
    assertThat(events(api, "resourceVersion=" + ApiFixture.version(first), 2))
        .containsExactly("MODIFIED a 2", "DELETED a 2");
  }

  @Test
  @DisplayName(
      "Watchers should be able to restart watching from the last resource version observed by the"
          + " previous watch")
  void watchResumesFromLastResourceVersion(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    String begin = ApiFixture.version(api.get(maps));
    api.create(maps, labelled("a", "A"));
    set(api, "a", 1);
    JsonObject last =
        api.client()
            .await(
                maps + "?resourceVersion=" + begin,
                event -> "MODIFIED".equals(event.string("type")));
    set(api, "a", 2);
    api.client().delete(maps + "/a").ok();
    assertThat(events(api, "resourceVersion=" + ApiFixture.version(last.object("object")), 2))
        .containsExactly("MODIFIED a 2", "DELETED a 2");
  }

  @Test
  @DisplayName(
      "Watchers should observe an object deletion if it stops meeting the requirements of the"
          + " selector")
  void reportsDeletionWhenObjectStopsMatching(ApiFixture api) throws Exception {
    String maps = api.namespacedPath("v1/configmaps");
    String query = "labelSelector=watch%3DA&resourceVersion=" + ApiFixture.version(api.get(maps));
    api.create(maps, labelled("a", "A"));
    String relabel = "{'metadata':{'labels':{'watch':'%s'}}}";
    api.client().patch(maps + "/a", MERGE, relabel.formatted("other")).ok();
    set(api, "a", 1);
    api.client().patch(maps + "/a", MERGE, relabel.formatted("A")).ok();
    set(api, "a", 2);
    api.client().delete(maps + "/a").ok();
    assertThat(events(api, query, 5))
        .containsExactly("ADDED a 0", "DELETED a 0", "ADDED a 1", "MODIFIED a 2", "DELETED a 2");
  }

  @Test
  @DisplayName("Watchers should receive events on concurrent watches in same order")
  void concurrentWatchesSeeSameOrder(ApiFixture api) throws Exception {
    int changes = 60;
    String maps = api.namespacedPath("v1/configmaps");
    String begin = ApiFixture.version(api.get(maps));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<List<String>> all =
          threads.submit(() -> events(api, "resourceVersion=" + begin, changes));
      List<Callable<JsonObject>> writers = new ArrayList<>();
      for (int i = 0; i < changes; i++) {
        String name = "c" + i;
        writers.add(() -> api.create(maps, labelled(name, "A")));
      }
      List<Future<JsonObject>> written = threads.invokeAll(writers);
      List<String> order = all.get();
      assertThat(order).doesNotHaveDuplicates().hasSize(changes);
      for (int i = 0; i < changes; i += 7) {
        JsonObject from = written.get(i).get();
        int position = order.indexOf("ADDED " + ApiFixture.name(from) + " 0") + 1;
        if (position < changes) {
          assertThat(events(api, "resourceVersion=" + ApiFixture.version(from), changes - position))
              .isEqualTo(order.subList(position, changes));
        }
      }
    }
  }
}
