package kontiki.kvstore.mvcc;

import java.util.List;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;

/**
 * Measures, from the index alone, the key-values that a write would return if it were applied to a
 * view. It counts both branches of a transaction. Not thread-safe.
 */
public final class ResponseSize {
  /** The objects of fewer key-values than this need too little memory to matter. */
  private static final int MIN_DENSE_KEYS = 64;

  private final StoreView view;
  private final long maxBytes;
  private long bytes;
  private long keys;
  private double heapPerByte = 1;

  /**
   * @param maxBytes the size at which the scan of each range stops
   */
  public ResponseSize(StoreView view, long maxBytes) {
    this.view = view;
    this.maxBytes = maxBytes;
  }

  /** Returns the heap that key-values with this total size need once they are parsed. */
  public static long heapBytes(long bytes, long keys) {
    return bytes + keys * ResponseValues.OBJECT_BYTES;
  }

  /** Returns the heap that the response needs. */
  public long heapBytes() {
    return heapBytes(bytes, keys);
  }

  /** Returns the lowest size limit with which the command is certain to be applied to this view. */
  public long bytes() {
    return bytes;
  }

  /** Returns a size limit that keeps the response within this much heap, whichever branch runs. */
  public long bytesThatFit(long heapBytes) {
    return (long) (heapBytes / heapPerByte);
  }

  public void add(TxnRequest txn) {
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : branch) {
        switch (op.getRequestCase()) {
          case REQUEST_RANGE -> add(op.getRequestRange());
          case REQUEST_PUT -> add(op.getRequestPut());
          case REQUEST_DELETE_RANGE -> add(op.getRequestDeleteRange());
          case REQUEST_TXN -> add(op.getRequestTxn());
          case REQUEST_NOT_SET -> {}
        }
      }
    }
  }

  public void add(DeleteRangeRequest delete) {
    if (delete.getPrevKv()) {
      add(
          RangeRequest.newBuilder()
              .setKey(delete.getKey())
              .setRangeEnd(delete.getRangeEnd())
              .build());
    }
  }

  private void add(PutRequest put) {
    if (put.getPrevKv()) {
      add(RangeRequest.newBuilder().setKey(put.getKey()).build());
    }
  }

  private void add(RangeRequest range) {
    // A lagging member may not have the revision yet. If it is invalid, applying the write says so.
    long revision = range.getRevision();
    boolean isReadable =
        revision >= view.state().compactRevision() && revision <= view.state().revision();
    RangeScan.Loaded loaded =
        view.scan(isReadable ? range : range.toBuilder().clearRevision().build()).loaded(maxBytes);
    long returned =
        range.getLimit() > 0 ? Math.min(range.getLimit(), loaded.keys()) : loaded.keys();
    bytes += loaded.bytes();
    keys += returned;
    if (returned >= MIN_DENSE_KEYS) {
      // The size limit counts the key-values without the prefix that they have in the history.
      long limited = loaded.bytes() - loaded.keys() * StoredVersion.storedBytes(0);
      heapPerByte = Math.max(heapPerByte, (double) heapBytes(limited, returned) / limited);
    }
  }
}
