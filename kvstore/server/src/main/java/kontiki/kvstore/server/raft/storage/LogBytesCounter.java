package kontiki.kvstore.server.raft.storage;

import com.google.protobuf.CodedOutputStream;
import java.util.concurrent.atomic.LongAdder;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Counts the bytes written to the local Raft log, as its entries are applied. Reading them from the
 * log would make Ratis load whole segments again. Thread-safe.
 */
public final class LogBytesCounter {
  /** The size of the checksum of each entry. */
  private static final int CHECKSUM_BYTES = 4;

  private final LongAdder bytes = new LongAdder();
  private volatile long lastOldIndex = Long.MAX_VALUE;

  /** Counts the entries after this index. The others were written before the member started. */
  public void startAfter(long index) {
    lastOldIndex = index;
  }

  public void applied(LogEntryProto entry) {
    if (entry.getIndex() > lastOldIndex) {
      int size = entry.getSerializedSize();
      bytes.add((long) CodedOutputStream.computeUInt32SizeNoTag(size) + size + CHECKSUM_BYTES);
    }
  }

  public long bytes() {
    return bytes.sum();
  }
}
