package kontiki.kvstore.server.raft.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Counts the bytes written to the local Raft log by reading the entries synced since the previous
 * call. Must be called often, before Ratis evicts those entries from its cache. Thread-safe.
 */
public final class LogBytesCounter {
  /** The size of the checksum of each entry. */
  private static final int CHECKSUM_BYTES = 4;

  private long last = Long.MIN_VALUE;
  private long bytes;

  /** Returns the bytes written since the first call. */
  public synchronized long bytes(RaftLog log) {
    long synced = log.getFlushIndex();
    if (last == Long.MIN_VALUE) {
      last = synced;
    }
    try {
      for (long index = last + 1; index <= synced; index++) {
        LogEntryProto entry = log.get(index);
        // Null means already purged, which happens only on a member that installs a snapshot.
        bytes += entry == null ? 0 : bytes(entry);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot count the bytes written to the raft log", e);
    }
    // The index decreases if the tail of the log was replaced, and those entries are then counted
    // again.
    last = synced;
    return bytes;
  }

  private static int bytes(LogEntryProto entry) {
    int size = entry.getSerializedSize();
    return CodedOutputStream.computeUInt32SizeNoTag(size) + size + CHECKSUM_BYTES;
  }
}
