package kontiki.orchestrator.apiserver.registry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationDecision;
import kontiki.orchestrator.apiserver.cache.SelectorFieldExtractor;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.cache.WatchCacheEvent;
import kontiki.orchestrator.apiserver.cache.WatchCacheUpdater;
import kontiki.orchestrator.apiserver.registry.HistoryScope.Visibility;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests watchers and API servers that lag behind several namespaces of one name. */
class HistoryScopeTest {
  private static final String NAMESPACE = "/registry/core/namespaces/shop";
  private static final String SECRET = "/registry/core/secrets/shop/db";
  private static final byte[] VALUE = "{\"metadata\":{\"name\":\"a\"}}".getBytes(UTF_8);

  private final WatchCache namespaces = new WatchCache("/registry/core/namespaces/", _ -> Map.of());
  private final StoredResource secrets =
      StoredResource.of(
          ResourceCatalog.builtin().byPlural("", "v1", "secrets"), ResourceStrategy.DEFAULT);
  private final CompletableFuture<Storage.Listener> listener = new CompletableFuture<>();
  private WatchCacheUpdater feed;
  private long revision = 1;

  /** Starts an updater whose batches of events come from the test. */
  private void start(List<WatchCache> others) {
    Storage empty = new MemoryStorage();
    Storage storage =
        (Storage)
            Proxy.newProxyInstance(
                Storage.class.getClassLoader(),
                new Class<?>[] {Storage.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("watch")) {
                    listener.complete((Storage.Listener) arguments[2]);
                  }
                  return method.invoke(empty, arguments);
                });
    List<WatchCache> caches = new ArrayList<>(others);
    caches.add(namespaces);
    feed = new WatchCacheUpdater(storage, caches);
    feed.start();
  }

  @AfterEach
  void stop() {
    feed.close();
  }

  private Storage.Event create(String key) {
    return new Storage.Event(key, VALUE, ++revision);
  }

  private Storage.Event delete(String key) {
    return new Storage.Event(key, null, ++revision);
  }

  private void deliver(Storage.Event... batch) throws Exception {
    listener.get(1, TimeUnit.MINUTES).changed(List.of(batch), revision);
  }

  private HistoryScope watchAfterCreation() throws Exception {
    start(List.of(secrets.cache()));
    deliver(create(NAMESPACE));
    return new HistoryScope(
        new HistoryScope.Sources(
            namespaces,
            new SecretHistoryWindow(() -> 1, InstantSource.system()),
            _ -> new AuthorizationDecision.NoOpinion("")),
        ResourceCall.internal(secrets, "shop", ""),
        "watch",
        "");
  }

  private void useAndRecreateNamespace() throws Exception {
    deliver(create(SECRET), delete(SECRET), delete(NAMESPACE), create(NAMESPACE));
  }

  private List<Visibility> classifyAll(HistoryScope scope) throws InterruptedException {
    List<Visibility> all = new ArrayList<>();
    for (WatchCacheEvent change :
        ((WatchCache.PollResult.Changes) secrets.cache().cursorAfter(1).poll(0)).changes()) {
      all.add(scope.classify(change));
    }
    return all;
  }

  @Test
  void aSlowWatcherGetsItsOwnChangesAndNoneOfANamespaceInBetween() throws Exception {
    HistoryScope scope = watchAfterCreation();
    useAndRecreateNamespace();
    useAndRecreateNamespace();
    assertThat(classifyAll(scope))
        .containsExactly(
            Visibility.VISIBLE,
            Visibility.VISIBLE,
            Visibility.AFTER_DELETION,
            Visibility.AFTER_DELETION);
  }

  @Test
  void aWatcherGetsNothingIfTheDeletionOfItsNamespaceIsNoLongerCached() throws Exception {
    HistoryScope scope = watchAfterCreation();
    useAndRecreateNamespace();
    for (int i = 0; namespaces.cursorAfter(5) != null; i++) {
      deliver(create(NAMESPACE + i));
    }
    useAndRecreateNamespace();
    assertThat(classifyAll(scope)).containsOnly(Visibility.AFTER_DELETION);
  }

  @Test
  void namespacesAreUpdatedBeforeTheOtherCachesOfABatch() throws Exception {
    List<Integer> namespacesSeen = new ArrayList<>();
    SelectorFieldExtractor observer =
        new SelectorFieldExtractor() {
          @Override
          public Map<String, String> fieldsOf(JsonObject object) {
            return Map.of();
          }

          @Override
          public byte[] toServedForm(byte[] stored) {
            namespacesSeen.add(namespaces.size());
            return stored;
          }
        };
    start(
        IntStream.range(0, 100)
            .mapToObj(_ -> new WatchCache("/registry/core/secrets/", observer))
            .toList());
    deliver(create(NAMESPACE), create(SECRET));
    assertThat(namespacesSeen).hasSize(100).containsOnly(1);
  }
}
