package kontiki.orchestrator.apiserver.cache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.junit.jupiter.api.Test;

class StorageCompactorTest {
  private static final String PREFIX = "/registry/test/things/";

  @Test
  void dropsCompactedChangesFromTheWatchCache() throws InterruptedException {
    WatchCache cache = new WatchCache(PREFIX, _ -> Map.of());
    try (var storage = new MemoryStorage();
        var feed = new WatchCacheUpdater(storage, List.of(cache));
        var compactor = new StorageCompactor(storage, feed, Duration.ofMillis(10))) {
      feed.start();
      assertThat(feed.await(0, 20_000)).isTrue();
      for (String name : List.of("a", "b", "c")) {
        byte[] value = ("{\"metadata\":{\"name\":\"" + name + "\"}}").getBytes(UTF_8);
        storage.create(PREFIX + name, value, Storage.NO_TTL);
      }
      long last = storage.currentRevision();
      assertThat(feed.await(last, 20_000)).isTrue();
      assertThat(cache.cursorAfter(last - 3)).isNotNull();

      compactor.start();

      await().until(() -> cache.cursorAfter(last - 2) == null);
      assertThat(cache.cursorAfter(last - 1)).isNotNull();
      assertThat(cache.size()).isEqualTo(3);
    }
  }
}
