package kontiki.kvstore.mvcc;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import org.jspecify.annotations.Nullable;

/**
 * Loads the key-values for the responses of one entry or read, and enforces the size limit of each
 * command. That limit is replicated, so all members refuse the same commands. Not thread-safe.
 */
final class ResponseValues {
  /** An estimate of the heap that a KeyValue needs besides its serialized size. */
  static final int OBJECT_BYTES = 192;

  private final EngineView view;
  private final @Nullable LongConsumer memory;
  private long heapBytes;
  private long reportedHeapBytes;
  private long maxCommandBytes = Long.MAX_VALUE;
  private long commandBytes;

  /**
   * @param memory is told the heap that all responses will need, each time that has grown by an
   *     eighth, and may throw to stop the read. Null if no responses are needed.
   */
  ResponseValues(EngineView view, @Nullable LongConsumer memory) {
    this.view = view;
    this.memory = memory;
  }

  /** Starts the next command, with a size limit for its key-values. */
  void begin(long maxBytes) {
    commandBytes = 0;
    maxCommandBytes = maxBytes;
  }

  boolean isBounded() {
    return maxCommandBytes != Long.MAX_VALUE;
  }

  /** Returns what is left of the command's size limit. */
  long remainingBytes() {
    return maxCommandBytes - commandBytes;
  }

  /** Runs an operation whose key-values do not count against the command's size limit. */
  <T> T withoutSizeLimit(Supplier<T> operation) {
    long remaining = remainingBytes();
    maxCommandBytes = Long.MAX_VALUE;
    T result = operation.get();
    maxCommandBytes = commandBytes + remaining;
    return result;
  }

  /** Returns the response to a range request, without its header. */
  RangeResponse.Builder range(RangeScan scan, RangeRequest request) {
    RangeResponse.Builder response = RangeResponse.newBuilder();
    Collector kvs = collector(request.getKeysOnly(), response::addKvs);
    RangeScan.Totals totals = scan.run(kvs::add);
    kvs.finish();
    return response.setMore(totals.more()).setCount(totals.count());
  }

  /** Returns a collector that passes the key-values of its entries to the sink. */
  Collector collector(boolean keysOnly, Consumer<KeyValue> sink) {
    return new Collector(keysOnly, sink);
  }

  /** The key-values of one operation. Call {@link #finish} after the last entry. */
  final class Collector {
    private final boolean keysOnly;
    private final Consumer<KeyValue> sink;
    private final ValueLoader loader;

    private Collector(boolean keysOnly, Consumer<KeyValue> sink) {
      this.keysOnly = keysOnly;
      this.sink = sink;
      this.loader = new ValueLoader(view, (_, stored) -> sink.accept(stored.keyValue()));
    }

    /** Throws {@link AnswerTooLargeException} beyond the command's size limit. */
    void add(IndexEntry entry) {
      KeyValue keyOnly = keysOnly ? entry.keyOnly() : null;
      int bytes = keyOnly == null ? entry.keyValueBytes() : keyOnly.getSerializedSize();
      commandBytes += bytes;
      if (commandBytes > maxCommandBytes) {
        throw new AnswerTooLargeException(maxCommandBytes);
      }
      if (memory == null) {
        return;
      }
      heapBytes += bytes + OBJECT_BYTES;
      if (heapBytes > reportedHeapBytes + reportedHeapBytes / 8) {
        memory.accept(heapBytes);
        reportedHeapBytes = heapBytes;
      }
      if (keyOnly == null) {
        loader.add(entry);
      } else {
        sink.accept(keyOnly);
      }
    }

    void finish() {
      loader.finish();
    }
  }
}
