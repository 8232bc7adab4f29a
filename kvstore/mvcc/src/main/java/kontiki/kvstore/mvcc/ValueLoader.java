package kontiki.kvstore.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads the versions of index entries from the history, in batches of bounded size, and passes them
 * on in the same order. Call {@link #finish} after the last entry. Not thread-safe.
 */
final class ValueLoader {
  private static final int BATCH_ENTRIES = 128;
  private static final int BATCH_BYTES = 256 << 10;

  private final EngineView view;
  private final BiConsumer<IndexEntry, StoredVersion> sink;
  private final List<IndexEntry> batch = new ArrayList<>();
  private long bytes;

  ValueLoader(EngineView view, BiConsumer<IndexEntry, StoredVersion> sink) {
    this.view = view;
    this.sink = sink;
  }

  void add(IndexEntry entry) {
    batch.add(entry);
    bytes += entry.keyValueBytes();
    if (batch.size() == BATCH_ENTRIES || bytes >= BATCH_BYTES) {
      finish();
    }
  }

  void finish() {
    if (batch.size() == 1) {
      sink.accept(batch.getFirst(), VersionTables.read(view, batch.getFirst().revision()));
    } else if (!batch.isEmpty()) {
      List<byte[]> keys = new ArrayList<>(batch.size());
      batch.forEach(entry -> keys.add(entry.revision().encode()));
      var values = view.getAll(Table.HISTORY, keys);
      for (int i = 0; i < batch.size(); i++) {
        sink.accept(batch.get(i), VersionTables.parse(values.get(i), batch.get(i).revision()));
      }
    }
    batch.clear();
    bytes = 0;
  }
}
