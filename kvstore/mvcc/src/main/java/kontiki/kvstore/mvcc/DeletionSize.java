package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;

/**
 * Estimates the disk space that a command needs to delete keys. A deletion first adds records, and
 * only a compaction of the history frees space. Both branches of a transaction count.
 */
public final class DeletionSize {
  /** The history, both indexes and the key's lease each get a record with the key. */
  private static final int KEY_COPIES = 4;

  /** The rest of those records, and the records that the compaction writes to remove them. */
  private static final int KEY_OVERHEAD = 200;

  private final List<KeyRange> ranges = new ArrayList<>();
  private final List<Long> leases = new ArrayList<>();
  private long singleKeyBytes;

  public DeletionSize(Command command) {
    add(command);
  }

  /** Returns an upper bound for deleting all keys of a store that has this size on disk. */
  public static long ofAllKeys(long storeBytes, long keys) {
    return KEY_COPIES * storeBytes + KEY_OVERHEAD * keys;
  }

  /** Returns whether the size depends on the stored keys, so that {@link #scan} is needed. */
  public boolean needsScan() {
    return !ranges.isEmpty() || !leases.isEmpty();
  }

  /** Returns the size for the keys that the command names one by one. */
  public long singleKeyBytes() {
    return singleKeyBytes;
  }

  /** Returns the whole size, or {@link Long#MAX_VALUE} as soon as it exceeds {@code maxBytes}. */
  public long scan(StoreView view, long maxBytes) {
    long bytes = singleKeyBytes;
    for (KeyRange range : ranges) {
      try (IndexIterator keys = new IndexIterator(view.engine(), range, IndexIterator.HEAD)) {
        for (IndexEntry entry; bytes <= maxBytes && (entry = keys.next()) != null; ) {
          bytes += of(entry.key());
        }
      }
    }
    for (long lease : leases) {
      try (Cursor keys = LeaseTable.keyCursor(view.engine(), lease, ByteString.EMPTY)) {
        for (; bytes <= maxBytes && keys.valid(); keys.next()) {
          bytes += of(LeaseTable.keyAt(keys));
        }
      }
    }
    return bytes > maxBytes ? Long.MAX_VALUE : bytes;
  }

  private static long of(ByteString key) {
    return (long) KEY_COPIES * key.size() + KEY_OVERHEAD;
  }

  private void add(Command command) {
    switch (command) {
      case Command.DeleteRange delete -> add(delete.request());
      case Command.Txn txn -> add(txn.request());
      case Command.LeaseRevoke revoke -> leases.add(revoke.id());
      case Command.LeaseExpire expire -> leases.add(expire.id());
      case Command.As as -> add(as.command());
      case Command.Put _,
          Command.Compact _,
          Command.LeaseGrant _,
          Command.Auth _,
          Command.SetAlarm _,
          Command.PublishMember _,
          Command.ChangeMembers _ -> {}
    }
  }

  private void add(TxnRequest txn) {
    txn.getSuccessList().forEach(this::add);
    txn.getFailureList().forEach(this::add);
  }

  private void add(RequestOp op) {
    if (op.hasRequestDeleteRange()) {
      add(op.getRequestDeleteRange());
    } else if (op.hasRequestTxn()) {
      add(op.getRequestTxn());
    }
  }

  private void add(DeleteRangeRequest delete) {
    if (delete.getRangeEnd().isEmpty()) {
      singleKeyBytes += of(delete.getKey());
    } else {
      ranges.add(new KeyRange(delete.getKey(), delete.getRangeEnd()));
    }
  }
}
