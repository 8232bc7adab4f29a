package kontiki.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeRequest.SortTarget;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the engine's work for generated operations, on states that grow tenfold along one
 * dimension. As in etcd, the work may grow with the keys in a range and with the values in the
 * response, but not with other values or with the number of a key's versions.
 */
class OperationWorkTest {
  private static final int INDEX_ENTRY_BYTES = 32;
  private static final int OPERATIONS_PER_KEY = 16;
  private static final long LEASE = 1;

  @TempDir Path directory;
  private RecordingEngine engine;
  private MvccStore store;
  private long index;

  @AfterEach
  void close() {
    store.close();
  }

  @ParameterizedTest
  @CsvSource({"100, 2000, 2", "1000, 2000, 2", "100, 20000, 2", "100, 2000, 20", "20, 2000, 200"})
  void readsTouchOnlyTheValuesThatTheyReturn(int keys, int valueBytes, int versions) {
    load(keys, valueBytes, versions);
    Random random = new Random(keys + valueBytes + versions);
    for (int i = 0; i < 200; i++) {
      RangeRequest request = range(random, keys);
      try (StoreView view = store.view()) {
        engine.reset();
        RangeResponse response = view.range(request);
        long operations = OPERATIONS_PER_KEY * (response.getCount() + keysInRange(request, keys));
        assertThat(engine.operations).as("%s", request).isLessThan(operations);
        assertThat(engine.bytesRead)
            .as("%s", request)
            .isLessThan(response.getSerializedSize() + operations * INDEX_ENTRY_BYTES);
      }
    }
  }

  @Test
  void aListInPagesReadsEachKeyAConstantNumberOfTimes() {
    int keys = 2_000;
    load(keys, 10, 1);
    long revision = store.state().revision();
    RangeRequest.Builder page = all().setLimit(10).setRevision(revision);
    engine.reset();
    for (int left = keys; left > 0; left -= 10) {
      apply(put("other", 1));
      try (StoreView view = store.view()) {
        RangeResponse response = view.range(page.build());
        assertThat(response.getCount()).isEqualTo(left);
        assertThat(response.getMore()).isEqualTo(left > 10);
        page.setKey(response.getKvs(9).getKey().concat(KeyRange.ZERO));
      }
    }
    assertThat(engine.operations).isLessThan(5L * keys);
  }

  @Test
  void aRepeatedCountDoesNotScanTheRangeAgain() {
    load(2_000, 10, 1);
    engine.reset();
    for (int added = 1; added <= 100; added++) {
      apply(put(name(2_000 + added), 1));
      try (StoreView view = store.view()) {
        assertThat(view.range(all().setCountOnly(true).build()).getCount())
            .isEqualTo(2_000 + added);
      }
    }
    assertThat(engine.operations).isLessThan(2 * 2_000);
  }

  @ParameterizedTest
  @CsvSource({"true, 3000", "false, 3000", "true, 30000", "false, 30000"})
  void deletionsReadNoValuesAndWriteInBoundedBatches(boolean byLease, int keys) {
    load(keys, 1_000, 1);
    store.readPreviousValuesIf(() -> false);
    engine.reset();
    var range = DeleteRangeRequest.newBuilder().setKey(all().getKey()).setRangeEnd(KeyRange.ZERO);
    apply(byLease ? new Command.LeaseRevoke(LEASE) : new Command.DeleteRange(range.build()));
    assertThat(store.state().keys()).isZero();
    assertThat(engine.operations).isLessThan(7L * keys);
    assertThat(engine.bytesRead).isLessThan((long) INDEX_ENTRY_BYTES * keys);
    assertThat(engine.largestWrite).isLessThan(2 << 20);
  }

  @Test
  void aValueIsWrittenOnceAndAComparisonDoesNotReadIt() {
    load(100, 10_000, 1);
    store.readPreviousValuesIf(() -> false);
    engine.reset();
    Compare.Builder exists =
        Compare.newBuilder()
            .setKey(all().getKey())
            .setRangeEnd(all().getRangeEnd())
            .setTarget(Compare.CompareTarget.MOD)
            .setResult(Compare.CompareResult.GREATER);
    TxnRequest.Builder txn = TxnRequest.newBuilder().addCompare(exists);
    txn.addSuccessBuilder().setRequestPut(put(name(1), 10_000).request());
    apply(new Command.Txn(txn.build()));
    assertThat(engine.bytesWritten).isBetween(10_000L, 10_300L);
    assertThat(engine.bytesRead).isLessThan(101 * INDEX_ENTRY_BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 3 * SupersededVersions.LOOKUPS_BEFORE_FILTER, 3_000})
  void aHashTakesOnePassOverTheHistoryBeforeAndAfterItsRemoval(int compactRevision) {
    load(1_000, 10, 5);
    apply(new Command.Compact(compactRevision));
    engine.reset();
    int hash;
    try (StoreView view = store.view()) {
      hash = view.hashKv(0);
    }
    assertThat(engine.operations).isLessThan(compactRevision < 10 ? 5_100 : 13_000);
    Compactor compactor = new Compactor(engine);
    for (boolean finished = false; !finished; ) {
      finished = compactor.step(1_000);
    }
    // A view is taken after each entry.
    apply(new Command.LeaseGrant(LEASE + 1, 60));
    try (StoreView view = store.view()) {
      assertThat(view.hashKv(0)).isEqualTo(hash);
    }
  }

  private static RangeRequest.Builder all() {
    KeyRange range = KeyRange.prefix("k");
    return RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
  }

  private static long keysInRange(RangeRequest request, int keys) {
    KeyRange range = new KeyRange(request.getKey(), request.getRangeEnd());
    return 1
        + IntStream.range(0, keys)
            .filter(key -> range.contains(ByteString.copyFromUtf8(name(key))))
            .count();
  }

  /** Draws all options except the sort by value, which must read every value. */
  private RangeRequest range(Random random, int keys) {
    long revision = store.state().revision();
    RangeRequest.Builder request = all();
    if (random.nextBoolean()) {
      request.setKey(ByteString.copyFromUtf8(name(random.nextInt(keys))));
      request.setRangeEnd(random.nextBoolean() ? request.getRangeEnd() : ByteString.EMPTY);
    }
    return request
        .setRevision(random.nextBoolean() ? 0 : 1 + random.nextLong(revision))
        .setLimit(random.nextInt(3))
        .setSortOrderValue(random.nextInt(3))
        .setSortTargetValue(random.nextInt(SortTarget.VALUE_VALUE))
        .setKeysOnly(random.nextInt(3) == 0)
        .setCountOnly(random.nextInt(4) == 0)
        .setMinModRevision(random.nextInt(4) == 0 ? random.nextLong(revision) : 0)
        .setMaxCreateRevision(random.nextInt(4) == 0 ? random.nextLong(revision) : 0)
        .build();
  }

  private void load(int keys, int valueBytes, int versions) {
    engine = new RecordingEngine(RocksEngine.open(directory, RocksSettings.DEFAULT));
    store = new MvccStore(engine, new HeaderIds(1, 2));
    apply(new Command.LeaseGrant(LEASE, 60));
    List<Command> puts = new ArrayList<>();
    for (int i = 0; i < keys * versions; i++) {
      puts.add(put(name(i % keys), valueBytes));
    }
    apply(puts.toArray(Command[]::new));
  }

  private static String name(int key) {
    return "k" + (100_000 + key);
  }

  private static Command.Put put(String key, int valueBytes) {
    return new Command.Put(
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]))
            .setLease(LEASE)
            .build());
  }

  private void apply(Command... commands) {
    store.apply(++index, 1, new Entry(new Entry.Origin(1, 1, 1), 0, List.of(commands)), true);
  }
}
