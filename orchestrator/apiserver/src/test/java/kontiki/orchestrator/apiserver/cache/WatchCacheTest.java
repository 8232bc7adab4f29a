package kontiki.orchestrator.apiserver.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.cache.WatchCache.PollResult;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class WatchCacheTest {
  private static final String PREFIX = "/registry/core/things/";

  private final WatchCache cache =
      new WatchCache(
          PREFIX,
          object -> Map.of("metadata.name", object.ensureObject("metadata").string("name", "")));

  private static Storage.Event event(String name, long revision, boolean deletion) {
    String json =
        "{\"kind\":\"Thing\",\"apiVersion\":\"v1\",\"metadata\":{\"name\":\""
            + name
            + "\",\"namespace\":\"x\"},\"n\":"
            + revision
            + "}";
    byte[] value = deletion ? null : json.getBytes(StandardCharsets.UTF_8);
    return new Storage.Event(PREFIX + "x/" + name, value, revision);
  }

  private void apply(Storage.Event event) {
    cache.apply(List.of(event), event.revision());
  }

  private static List<String> seen(WatchCache.Cursor cursor) throws InterruptedException {
    List<String> seen = new ArrayList<>();
    if (cursor.poll(0) instanceof PollResult.Changes changes) {
      changes
          .changes()
          .forEach(each -> seen.add(each.type() + " " + each.object().name() + each.revision()));
    }
    return seen;
  }

  @Test
  void objectCarriesItsRevision() {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    apply(event("a", 11, false));
    CachedObject object = cache.snapshot("x/").objects().getFirst();
    assertThat(new String(object.json(), StandardCharsets.UTF_8))
        .isEqualTo(
            "{\"kind\":\"Thing\",\"apiVersion\":\"v1\",\"metadata\":{\"resourceVersion\":\"11\","
                + "\"name\":\"a\",\"namespace\":\"x\"},\"n\":11}");
    assertThat(object.apiVersion()).isEqualTo("v1");
    assertThat(cache.snapshot("y/").objects()).isEmpty();
  }

  @Test
  void deletedObjectHasLastStateAndDeletionRevision() {
    cache.reset(new WatchCache.Snapshot(List.of(), 9, List.of()));
    apply(event("a", 10, false));
    CachedObject last = cache.snapshot("x/").objects().getFirst();
    CachedObject deleted = last.deletedAt(1_234);
    assertThat(deleted.revision()).isEqualTo(1_234);
    assertThat(new String(deleted.json(), StandardCharsets.UTF_8))
        .isEqualTo(
            new String(last.json(), StandardCharsets.UTF_8)
                .replace("\"resourceVersion\":\"10\"", "\"resourceVersion\":\"1234\""));
    assertThat(deleted.namespace() + "/" + deleted.name()).isEqualTo("x/a");
  }

  @Test
  void compactionReleasesDeletedObjects() {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    apply(event("a", 11, false));
    var object = new WeakReference<>(cache.snapshot("x/").objects().getFirst());
    apply(event("a", 12, true));
    cache.compactHistory(13);
    Awaitility.await()
        .until(() -> {
          System.gc();
          return object.refersTo(null);
        });
  }

  @Test
  void cursorSeesEachLaterChangeOnce() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    apply(event("a", 11, false));
    WatchCache.Cursor fromStart = cache.cursorAfter(10);
    WatchCache.Cursor later = cache.cursorAfter(11);
    apply(event("a", 12, false));
    apply(event("a", 13, true));
    assertThat(seen(fromStart)).containsExactly("ADDED a11", "MODIFIED a12", "DELETED a13");
    assertThat(seen(later)).containsExactly("MODIFIED a12", "DELETED a13");
    assertThat(seen(later)).isEmpty();
  }

  @Test
  void cursorAheadOfCacheSkipsEarlierChanges() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    WatchCache.Cursor cursor = cache.cursorAfter(12);
    apply(event("a", 11, false));
    apply(event("a", 12, false));
    assertThat(seen(cursor)).isEmpty();
    apply(event("a", 13, false));
    assertThat(seen(cursor)).containsExactly("MODIFIED a13");
  }

  @Test
  void cannotWatchFromBeforeHistory() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    assertThat(cache.cursorAfter(9)).isNull();
    WatchCache.Cursor slow = cache.cursorAfter(10);
    for (int i = 0; i <= EventRingBuffer.MAX_CAPACITY; i++) {
      apply(event("a", 11 + i, false));
    }
    assertThat(slow.poll(0)).isInstanceOf(PollResult.Expired.class);
    assertThat(cache.cursorAfter(10)).isNull();
    assertThat(cache.cursorAfter(11)).isNotNull();
  }

  @Test
  void resetExpiresAllCursors() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    WatchCache.Cursor cursor = cache.cursorAfter(10);
    cache.reset(new WatchCache.Snapshot(List.of(), 20, List.of()));
    assertThat(cursor.poll(0)).isInstanceOf(PollResult.Expired.class);
  }

  @Test
  void ignoresDuplicateEvents() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 10, List.of()));
    WatchCache.Cursor cursor = cache.cursorAfter(10);
    cache.apply(List.of(event("old", 9, false), event("a", 11, false)), 11);
    assertThat(seen(cursor)).containsExactly("ADDED a11");
    assertThat(cache.snapshot("").objects()).hasSize(1);
  }

  @Test
  void largeObjectsShortenHistory() {
    EventRingBuffer history = new EventRingBuffer(0, 1_000);
    for (int i = 1; i <= 100; i++) {
      byte[] value = event("a", i, false).value();
      CachedObject object =
          CachedObject.of(new Storage.Entry(PREFIX + "x/a", value, i), each -> Map.of());
      history.add(new WatchCacheEvent(WatchCacheEvent.Type.MODIFIED, object, null));
      assertThat(history.firstAfter(i - 1))
          .as("the latest version is always available")
          .isEqualTo(i - 1);
    }
    assertThat(history.next() - history.first()).isBetween(5L, 15L);
    assertThat(history.completeAfter()).isEqualTo(100 - (history.next() - history.first()));
  }

  @Test
  void historiesOfManyResourcesShareOneBudget() {
    List<WatchCache> all = new ArrayList<>(List.of(cache));
    var budget = new WatchHistoryBudget(160_000, () -> all);
    cache.reset(new WatchCache.Snapshot(List.of(), 0, List.of()));
    budget.apply(cache, List.of(event("quiet", 1, false), event("quiet", 2, true)), 2);
    for (int kind = 0; kind < 40; kind++) {
      WatchCache busy = new WatchCache(PREFIX, _ -> Map.of());
      busy.reset(new WatchCache.Snapshot(List.of(), 0, List.of()));
      all.add(busy);
      for (int revision = 1; revision <= 200; revision++) {
        budget.apply(busy, List.of(event("a", revision, revision % 2 == 0)), revision);
      }
    }
    assertThat(all.stream().mapToLong(WatchCache::historyBytes).sum())
        .isBetween(150_000L, 170_000L);
    assertThat(cache.historyBytes()).as("both changes of the quiet resource").isGreaterThan(200);
  }

  @Test
  void historyIsChargedForALargeObjectThatShrank() {
    CachedObject large = withLabels(5_000);
    cache.reset(new WatchCache.Snapshot(List.of(large), 1, List.of()));
    apply(event("a", 2, false));
    assertThat(cache.historyBytes()).isEqualTo(large.size());
  }

  @Test
  void onlyOrdinaryLabelsAreInterned() {
    assertThat(withLabels(10).labels()).isSameAs(withLabels(10).labels());
    assertThat(withLabels(100).labels())
        .isEqualTo(withLabels(100).labels())
        .isNotSameAs(withLabels(100).labels());
  }

  private static CachedObject withLabels(int count) {
    String json =
        IntStream.range(0, count)
            .mapToObj("\"l%d\":\"v\""::formatted)
            .collect(Collectors.joining(",", "{\"metadata\":{\"labels\":{", "}}}"));
    return CachedObject.of(
        new Storage.Entry(PREFIX + "x/a", json.getBytes(StandardCharsets.UTF_8), 1), _ -> Map.of());
  }

  @Test
  void slowWatcherReadsCompressedVersionsUnchanged() throws InterruptedException {
    cache.reset(new WatchCache.Snapshot(List.of(), 0, List.of()));
    WatchCache.Cursor fast = cache.cursorAfter(0);
    WatchCache.Cursor slow = cache.cursorAfter(0);
    Random random = new Random(1);
    List<byte[]> original = new ArrayList<>();
    for (int revision = 1; revision <= 3_000; revision++) {
      int name = random.nextInt(50);
      apply(event("n" + name + "x".repeat(name * 40), revision, random.nextInt(4) == 0));
      original.addAll(drain(fast));
    }

    List<byte[]> replayed = drain(slow);

    assertThat(replayed.toArray()).isEqualTo(original.toArray());
    assertThat(replayed.getFirst())
        .as("an old version is released")
        .isNotSameAs(original.getFirst());
    assertThat(replayed.getLast()).isSameAs(original.getLast());
    assertThat(cache.all()).allMatch(current -> original.contains(current.json()));
  }

  private static List<byte[]> drain(WatchCache.Cursor cursor) throws InterruptedException {
    List<byte[]> objects = new ArrayList<>();
    while (cursor.poll(0) instanceof PollResult.Changes batch && !batch.changes().isEmpty()) {
      batch.changes().forEach(change -> objects.add(change.object().json()));
    }
    return objects;
  }
}
