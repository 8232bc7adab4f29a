package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With tiny memory limits, ordinary random entries take the paths of very large ones. */
class LargeEntryTest {
  private static final HeaderIds IDS = new HeaderIds(7, 8);
  private static final MemoryLimits TINY = new MemoryLimits(300, 1_000, 400);
  private static final RangeRequest ALL =
      RangeRequest.newBuilder().setKey(KeyRange.ZERO).setRangeEnd(KeyRange.ZERO).build();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void memoryLimitsChangeNeitherStateNorResponses(long seed) {
    Random random = new Random(seed);
    RandomCommandGenerator commands = new RandomCommandGenerator(random);
    int withoutChanges = 0;
    try (MvccStore roomy = new MvccStore(new MemoryEngine(), IDS);
        MvccStore tight = new MvccStore(new MemoryEngine(), IDS, TINY)) {
      for (int index = 0; index < 600; index++) {
        Entry entry = commands.entry(roomy.state());
        long revisionBefore = roomy.state().revision();
        Applied expected = roomy.apply(index, 1, entry, true);
        Applied applied = tight.apply(index, 1, entry, true);
        assertThat(applied.outcomes()).isEqualTo(expected.outcomes());
        assertThat(expected.changes())
            .allMatch(change -> change.revision().main() > revisionBefore);
        if (applied.complete()) {
          assertThat(events(applied)).isEqualTo(events(expected));
        } else if (applied.changes().isEmpty()) {
          withoutChanges++;
        }
        assertThat(RecordingEngine.content(tight.engine()))
            .isEqualTo(RecordingEngine.content(roomy.engine()));
        compareRead(commands.range(roomy.state()), roomy, tight);
      }
    }
    assertThat(withoutChanges).isPositive();
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 6, 7})
  void partOfAnEntryIsInvisibleAndUndoneAfterACrash(long seed) {
    Random random = new Random(seed);
    RandomCommandGenerator commands = new RandomCommandGenerator(random);
    RecordingEngine engine = new RecordingEngine(new MemoryEngine());
    int crashes = 0;
    try (MvccStore store = new MvccStore(engine, IDS, TINY)) {
      for (int index = 0; index < 200; index++) {
        List<String> before = RecordingEngine.content(engine);
        Object keysBefore = keys(store);
        List<Engine> disks = new ArrayList<>();
        engine.afterWrite(_ -> {
          CompletableFuture.runAsync(store::reclaim).join();
          assertThat(keys(store)).isEqualTo(keysBefore);
          disks.add(RecordingEngine.copy(engine));
        });
        store.apply(index, 1, commands.entry(store.state()), true);
        disks.removeLast();
        for (Engine disk : disks) {
          assertRecovers(disk, before, true);
          crashes++;
        }
      }
    }
    assertThat(crashes).isGreaterThan(100);
  }

  @ParameterizedTest
  @ValueSource(longs = {1_000, 8_000, 1 << 20})
  void cachedCountsAreRightAtEveryRevision(long changeBytes) {
    RandomCommandGenerator commands = new RandomCommandGenerator(new Random(changeBytes));
    MemoryLimits limits = new MemoryLimits(300, changeBytes, 400);
    try (MvccStore store = new MvccStore(new MemoryEngine(), IDS, limits)) {
      for (int index = 0; index < 2_000; index++) {
        store.apply(index, 1, commands.entry(store.state()), false);
        RangeRequest drawn = commands.range(store.state());
        long revision = Math.max(drawn.getRevision(), store.state().compactRevision());
        RangeRequest request =
            ALL.toBuilder()
                .setKey(drawn.getCountOnly() ? drawn.getKey() : ALL.getKey())
                .setRevision(index % 2 == 0 ? 0 : revision)
                .build();
        try (StoreView view = store.view()) {
          assertThat(view.range(request.toBuilder().setLimit(1).build()).getCount())
              .isEqualTo(view.range(request).getKvsCount());
        }
      }
    }
  }

  /** Were the measurement too low, a deletion could be refused however often it is retried. */
  @ParameterizedTest
  @ValueSource(longs = {8, 9})
  void measuredSizesCoverWhatACommandReturnsAndWrites(long seed) {
    RandomCommandGenerator commands = new RandomCommandGenerator(new Random(seed));
    int measured = 0;
    try (MvccStore store = new MvccStore(new MemoryEngine(), IDS)) {
      for (int index = 0; index < 1_000; index++) {
        Entry entry = commands.entry(store.state());
        Command first = entry.commands().isEmpty() ? null : entry.commands().getFirst();
        if (!(first instanceof Command.DeleteRange delete)) {
          store.apply(index, 1, entry, false);
          continue;
        }
        var request = delete.request().toBuilder().setPrevKv(true).build();
        ResponseSize size;
        long diskBytes;
        try (StoreView view = store.view()) {
          size = new ResponseSize(view, Long.MAX_VALUE);
          size.add(request);
          diskBytes = new DeletionSize(delete).scan(view, Long.MAX_VALUE);
          assertThat(new DeletionSize(delete).scan(view, diskBytes / 2 - 1))
              .as("a partial scan must not look like a small deletion")
              .isEqualTo(Long.MAX_VALUE);
        }
        List<Command> bounded = List.of(new Command.DeleteRange(request, size.bytes()));
        Applied applied = store.apply(index, 1, new Entry(entry.origin(), 0, bounded), true);
        if (applied.outcomes().getFirst() instanceof Outcome.Done(DeleteRangeResponse response)) {
          var deleted = response.getPrevKvsList();
          assertThat(size.heapBytes())
              .isGreaterThanOrEqualTo(
                  deleted.stream().mapToLong(KeyValue::getSerializedSize).sum());
          assertThat(diskBytes)
              .isGreaterThanOrEqualTo(deleted.stream().mapToLong(kv -> kv.getKey().size()).sum());
          measured += deleted.size();
        } else {
          assertThat(applied.outcomes())
              .doesNotContain(new Outcome.Refused(EtcdError.DELETE_ANSWER_TOO_LARGE));
        }
      }
    }
    assertThat(measured).isPositive();
  }

  private static void assertRecovers(Engine disk, List<String> expected, boolean crashAgain) {
    RecordingEngine engine = new RecordingEngine(disk);
    if (crashAgain) {
      engine.afterWrite(_ -> assertRecovers(RecordingEngine.copy(disk), expected, false));
    }
    try (MvccStore store = new MvccStore(engine, IDS, TINY)) {
      assertThat(RecordingEngine.content(store.engine())).isEqualTo(expected);
    }
  }

  private static Object keys(MvccStore store) {
    try (StoreView view = store.view()) {
      return view.range(ALL);
    }
  }

  private static List<?> events(Applied applied) {
    return applied.changes().stream().map(change -> change.event(true)).toList();
  }

  private static void compareRead(RangeRequest request, MvccStore roomy, MvccStore tight) {
    if (request.getRevision() > 0 && request.getRevision() < roomy.state().compactRevision()) {
      return;
    }
    try (StoreView expected = roomy.view();
        StoreView view = tight.view()) {
      assertThat(view.range(request)).isEqualTo(expected.range(request));
      assertThat(EngineDifferentialTest.written(view, request)).isEqualTo(expected.range(request));
    }
  }
}
