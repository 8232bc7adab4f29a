package kontiki.orchestrator.apiserver.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import kontiki.orchestrator.apiserver.storage.Storage.Entry;
import kontiki.orchestrator.apiserver.storage.Storage.Event;
import kontiki.orchestrator.apiserver.storage.Storage.Page;
import kontiki.orchestrator.apiserver.storage.Storage.WatchEnd;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import org.junit.jupiter.api.Test;

/** The tests that every storage must pass, run on the in-memory storage and on real datastores. */
public abstract class StorageContract {
  private static final long WAIT_SECONDS = 20;

  /** Returns a storage with no keys under the test's prefix. */
  protected abstract Storage storage();

  /** Returns a prefix unique to the test, ending in '/'. */
  protected abstract String prefix();

  /** For a storage with etcd's limits. The second size exceeds that of gRPC too. */
  protected void assertRefusesLargeObjects() {
    for (int bytes : List.of(1_700_000, 2_500_000)) {
      assertThatThrownBy(() -> storage().create(prefix() + "large", new byte[bytes], 0))
          .isInstanceOf(ObjectTooLargeException.class);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String text(Entry entry) {
    return new String(entry.value(), StandardCharsets.UTF_8);
  }

  private long written(WriteResult result) {
    assertThat(result).isInstanceOf(WriteResult.Written.class);
    return ((WriteResult.Written) result).revision();
  }

  private long create(String name, String value) {
    return written(storage().create(prefix() + name, bytes(value), Storage.NO_TTL));
  }

  @Test
  void createsKeyOnlyOnce() {
    long revision = create("a", "1");
    WriteResult again = storage().create(prefix() + "a", bytes("2"), Storage.NO_TTL);
    assertThat(again)
        .isInstanceOfSatisfying(
            WriteResult.Conflict.class,
            conflict -> {
              assertThat(text(conflict.current())).isEqualTo("1");
              assertThat(conflict.current().revision()).isEqualTo(revision);
            });
    Storage.GetResult lookup = storage().get(prefix() + "a");
    assertThat(text(lookup.entry())).isEqualTo("1");
    assertThat(lookup.entry().revision()).isEqualTo(revision);
    assertThat(lookup.storeRevision()).isGreaterThanOrEqualTo(revision);
  }

  @Test
  void missingKeyIsNotFound() {
    assertThat(storage().get(prefix() + "none").entry()).isNull();
    assertThat(storage().list(prefix(), "", 0, 0).entries()).isEmpty();
    assertThat(storage().replace(prefix() + "none", bytes("x"), 7, Storage.NO_TTL))
        .isEqualTo(new WriteResult.Conflict(null));
    assertThat(storage().delete(prefix() + "none", 7)).isEqualTo(new WriteResult.Conflict(null));
  }

  @Test
  void scanReturnsAllKeysInOrderAtOneRevision() {
    int keys = Storage.SCAN_PAGE + 10; // More keys than fit in one page.
    for (int i = 0; i < keys; i++) {
      create("%05d".formatted(i), Integer.toString(i));
    }
    List<String> seen = new ArrayList<>();
    long revision = storage().scan(prefix(), entry -> seen.add(entry.key() + " " + text(entry)));
    assertThat(seen)
        .isEqualTo(
            IntStream.range(0, keys).mapToObj(i -> prefix() + "%05d %d".formatted(i, i)).toList());
    assertThat(revision).isEqualTo(storage().list(prefix(), "", 1, revision).revision());
    assertThat(create("later", "1")).isGreaterThan(revision);
  }

  @Test
  void replaceRequiresExpectedRevision() {
    long first = create("a", "1");
    long second = written(storage().replace(prefix() + "a", bytes("2"), first, Storage.NO_TTL));
    assertThat(second).isGreaterThan(first);
    assertThat(storage().replace(prefix() + "a", bytes("3"), first, Storage.NO_TTL))
        .isInstanceOfSatisfying(
            WriteResult.Conflict.class,
            conflict -> assertThat(conflict.current().revision()).isEqualTo(second));
  }

  @Test
  void deleteRequiresExpectedRevision() {
    long first = create("a", "1");
    long second = written(storage().replace(prefix() + "a", bytes("2"), first, Storage.NO_TTL));
    assertThat(storage().delete(prefix() + "a", first)).isInstanceOf(WriteResult.Conflict.class);
    assertThat(written(storage().delete(prefix() + "a", second))).isGreaterThan(second);
    assertThat(storage().get(prefix() + "a").entry()).isNull();
  }

  @Test
  void listsPagesAtOneRevision() {
    for (int i = 0; i < 7; i++) {
      create("k" + i, "v" + i);
    }
    Page first = storage().list(prefix(), "", 3, 0);
    create("k9", "late");
    Page second = storage().list(prefix(), first.entries().getLast().key(), 3, first.revision());
    Page third = storage().list(prefix(), second.entries().getLast().key(), 3, first.revision());
    List<String> keys = new ArrayList<>();
    for (Page page : List.of(first, second, third)) {
      page.entries().forEach(entry -> keys.add(entry.key().substring(prefix().length())));
    }
    assertThat(keys).containsExactly("k0", "k1", "k2", "k3", "k4", "k5", "k6");
    assertThat(first.remaining()).isEqualTo(4);
    assertThat(third.remaining()).isZero();
    assertThat(storage().list(prefix(), "", 0, 0).entries()).hasSize(8);
  }

  @Test
  void boundedListStopsAndCountsUpToLastKey() {
    for (int i = 0; i < 7; i++) {
      create("k" + i, "v" + i);
    }
    Page part = storage().list(prefix(), prefix() + "k0", prefix() + "k4", 3, 0);
    assertThat(part.entries().getLast().key()).isEqualTo(prefix() + "k3");
    assertThat(part.remaining()).isEqualTo(1);
  }

  @Test
  void rejectsFutureRevision() {
    long ahead = storage().currentRevision() + 1_000_000;
    assertThatThrownBy(() -> storage().list(prefix(), "", 0, ahead))
        .isInstanceOf(FutureRevisionException.class);
  }

  /** Collects the events of a watch. */
  private static final class Collector implements Storage.Listener {
    final BlockingQueue<Object> reports = new LinkedBlockingQueue<>();

    @Override
    public void changed(List<Event> events, long revision) {
      reports.addAll(events);
    }

    @Override
    public void ended(WatchEnd end) {
      reports.add(end);
    }

    <T> T next(Class<T> type) throws InterruptedException {
      Object report = reports.poll(WAIT_SECONDS, TimeUnit.SECONDS);
      assertThat(report).isInstanceOf(type);
      return type.cast(report);
    }
  }

  @Test
  void watchReportsEveryChangeAfterStartRevision() throws InterruptedException {
    long first = create("a", "1");
    long second = written(storage().replace(prefix() + "a", bytes("2"), first, Storage.NO_TTL));
    Collector collector = new Collector();
    Storage.Watch watch = storage().watch(prefix(), first, collector);
    try (watch) {
      long third = create("b", "3");
      long fourth = written(storage().delete(prefix() + "a", second));
      Event replaced = collector.next(Event.class);
      assertThat(replaced.revision()).isEqualTo(second);
      assertThat(replaced.value()).isEqualTo(bytes("2"));
      assertThat(collector.next(Event.class).revision()).isEqualTo(third);
      Event deleted = collector.next(Event.class);
      assertThat(deleted.isDeletion()).isTrue();
      assertThat(deleted.key()).isEqualTo(prefix() + "a");
      assertThat(deleted.revision()).isEqualTo(fourth);
    }
  }

  @Test
  void createRevisionChangesOnlyWhenKeyIsRecreated() throws InterruptedException {
    long first = create("a", "1");
    Collector collector = new Collector();
    Storage.Watch watch = storage().watch(prefix(), first, collector);
    try (watch) {
      long second = written(storage().replace(prefix() + "a", bytes("2"), first, Storage.NO_TTL));
      assertThat(collector.next(Event.class).createRevision()).isEqualTo(first);
      List<Long> scanned = new ArrayList<>();
      storage().scan(prefix(), entry -> scanned.add(entry.createRevision()));
      assertThat(scanned).containsExactly(first);
      written(storage().delete(prefix() + "a", second));
      long third = create("a", "3");
      assertThat(storage().get(prefix() + "a").entry().createRevision()).isEqualTo(third);
    }
  }

  @Test
  void compactedRevisionCannotBeReadOrWatched() throws InterruptedException {
    long first = create("a", "1");
    long second = written(storage().replace(prefix() + "a", bytes("2"), first, Storage.NO_TTL));
    long third = written(storage().replace(prefix() + "a", bytes("3"), second, Storage.NO_TTL));
    storage().compact(third);
    assertThatThrownBy(() -> storage().list(prefix(), "", 0, first))
        .isInstanceOf(RevisionCompactedException.class);
    Collector collector = new Collector();
    Storage.Watch watch = storage().watch(prefix(), first - 1, collector);
    try (watch) {
      assertThat(collector.next(WatchEnd.Compacted.class).oldestRevision())
          .isGreaterThanOrEqualTo(third);
    }
  }
}
