package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs random histories against RocksDB, the in-memory engine and a model that keeps every version.
 */
class EngineDifferentialTest {
  private static final HeaderIds IDS = new HeaderIds(7, 8);
  private static final int ENTRIES = 400;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void bothEnginesMatchModel(long seed) throws IOException {
    Random random = new Random(seed);
    RandomCommandGenerator commands = new RandomCommandGenerator(random);
    MemoryEngine memory = new MemoryEngine();
    Path data = directory.resolve("db");
    MvccStore rocks = open(data);
    // The model is fed with the events that the in-memory store reports.
    NavigableMap<Long, NavigableMap<ByteString, KeyValue>> model = new TreeMap<>();
    model.put(1L, newMap());
    List<Event> events = new ArrayList<>();
    List<Checksum> checksums = new ArrayList<>();
    try (MvccStore twin = new MvccStore(memory, IDS)) {
      Compactor twinCompactor = new Compactor(memory);
      for (int index = 0; index < ENTRIES; index++) {
        Entry entry = commands.entry(twin.state());
        Entry copy = Entry.decode(ByteString.copyFrom(entry.encode()));
        assertThat(copy).isEqualTo(entry);
        Applied expected = twin.apply(index, 1, entry, true);
        Applied applied = rocks.apply(index, 1, copy, true);
        assertThat(applied.outcomes()).isEqualTo(expected.outcomes());
        assertThat(applied.state()).isEqualTo(expected.state());
        for (Change change : expected.changes()) {
          events.add(Event.parseFrom(change.event(true)));
        }
        follow(model, expected);
        compare(commands.range(twin.state()), twin, rocks, model);
        checksums.add(checksum(twin, twin.state().revision()));
        // One member is ahead of the other, and their compaction progress differs.
        compare(checksums.get(random.nextInt(checksums.size())), rocks);
        if (random.nextInt(5) == 0) {
          new Compactor(rocks.engine()).step(1 + random.nextInt(9));
        }
        if (random.nextInt(9) == 0) {
          assertThatCode(() -> drain(twinCompactor)).doesNotThrowAnyException();
        }
        if (random.nextInt(100) == 0) {
          rocks.close();
          rocks = open(data);
        }
      }
      assertHistory(events, twin);
      assertHistory(events, rocks);
    } finally {
      rocks.close();
    }
  }

  private static MvccStore open(Path data) {
    return new MvccStore(RocksEngine.open(data, RocksSettings.TINY), IDS);
  }

  private static void drain(Compactor compactor) {
    while (!compactor.step(3)) {
      Thread.onSpinWait();
    }
  }

  private static NavigableMap<ByteString, KeyValue> newMap() {
    return new TreeMap<>(ByteString.unsignedLexicographicalComparator());
  }

  private static void follow(
      NavigableMap<Long, NavigableMap<ByteString, KeyValue>> model, Applied applied)
      throws IOException {
    for (Change change : applied.changes()) {
      long revision = change.revision().main();
      if (!model.containsKey(revision)) {
        NavigableMap<ByteString, KeyValue> copy = newMap();
        copy.putAll(model.lastEntry().getValue());
        model.put(revision, copy);
      }
      Event event = Event.parseFrom(change.event(true));
      NavigableMap<ByteString, KeyValue> now = model.get(revision);
      KeyValue before = now.get(change.key());
      assertThat(event.getPrevKv())
          .isEqualTo(before == null ? KeyValue.getDefaultInstance() : before);
      if (change.isDelete()) {
        now.remove(change.key());
      } else {
        now.put(change.key(), event.getKv());
      }
    }
    assertThat(model.lastKey()).isEqualTo(applied.state().revision());
    assertThat(applied.state().keys()).isEqualTo(model.lastEntry().getValue().size());
  }

  private static void compare(
      RangeRequest request,
      MvccStore twin,
      MvccStore rocks,
      NavigableMap<Long, NavigableMap<ByteString, KeyValue>> model)
      throws IOException {
    try (StoreView twinView = twin.view();
        StoreView rocksView = rocks.view()) {
      assertThat(rocksView.hashKv(0)).isEqualTo(twinView.hashKv(0));
      long compacted = twinView.state().compactRevision();
      assertThat(rocksView.hashKv(compacted)).isEqualTo(twinView.hashKv(compacted));
      long revision = request.getRevision();
      if (revision > 0 && revision < twinView.state().compactRevision()) {
        return;
      }
      RangeResponse response = rocksView.range(request);
      assertThat(response).isEqualTo(twinView.range(request));
      RangeRequest plain =
          RangeRequest.newBuilder()
              .setKey(request.getKey())
              .setRangeEnd(request.getRangeEnd())
              .setRevision(revision)
              .build();
      KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
      List<KeyValue> expected =
          model.get(revision <= 0 ? model.lastKey() : revision).values().stream()
              .filter(kv -> range.contains(kv.getKey()))
              .toList();
      assertThat(rocksView.range(plain).getKvsList()).isEqualTo(expected);
      assertThat(response.getCount()).isEqualTo(expected.size());
      RangeRequest unordered =
          plain.toBuilder()
              .setLimit(request.getLimit())
              .setKeysOnly(request.getKeysOnly())
              .setCountOnly(request.getCountOnly())
              .build();
      assertThat(inChunks(rocks.view(), unordered)).isEqualTo(rocksView.range(unordered));
      if (RangeAnswer.suits(rocksView, unordered)) {
        assertThat(written(rocksView, unordered)).isEqualTo(rocksView.range(unordered));
        assertThat(written(twinView, unordered)).isEqualTo(rocksView.range(unordered));
      }
    }
  }

  private static Checksum checksum(MvccStore store, long revision) {
    try (StoreView view = store.view()) {
      return view.checksum(revision);
    }
  }

  private static void compare(Checksum earlier, MvccStore store) {
    if (earlier.compactRevision() == store.state().compactRevision()) {
      assertThat(checksum(store, earlier.revision())).isEqualTo(earlier);
    }
  }

  /** Asserts that the history replays every event after the compaction. */
  private static void assertHistory(List<Event> events, MvccStore store) {
    try (StoreView view = store.view()) {
      long from = Math.max(1, view.state().compactRevision() + 1);
      List<ByteString> reported = new ArrayList<>();
      assertThat(view.changesFrom(from, change -> reported.add(change.event(false)))).isTrue();
      assertThat(reported)
          .isEqualTo(
              events.stream()
                  .filter(event -> event.getKv().getModRevision() >= from)
                  .map(event -> event.toBuilder().clearPrevKv().build().toByteString())
                  .toList());
      assertThat(reported).isNotEmpty();
    }
  }

  static RangeResponse written(StoreView view, RangeRequest request) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (RangeAnswer response = RangeAnswer.of(view, request, Long.MAX_VALUE)) {
      response.writeTo(bytes);
      assertThat(bytes.size()).isEqualTo(response.size());
      return RangeResponse.parseFrom(bytes.toByteArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RangeResponse inChunks(StoreView view, RangeRequest request) throws IOException {
    RangeResponse.Builder whole = RangeResponse.newBuilder();
    try (RangeChunks pieces = new RangeChunks(view, request, 1 + request.getKey().size() * 20)) {
      while (pieces.hasNext()) {
        whole.mergeFrom(pieces.next().toByteString());
      }
    }
    return whole.build();
  }
}
