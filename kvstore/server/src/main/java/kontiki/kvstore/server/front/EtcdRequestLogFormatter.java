package kontiki.kvstore.server.front;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.RequestId;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.mvcc.RangeAnswer;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;
import org.jspecify.annotations.Nullable;

/** Formats a request for the log: its ID, key and response revision. Never includes values. */
final class EtcdRequestLogFormatter {
  /** Longer keys are truncated. */
  static final int MAX_KEY_BYTES = 128;

  private EtcdRequestLogFormatter() {}

  /**
   * Returns a line such as {@code request=6f1c rpc=etcdserverpb.KV/Txn
   * key="/registry/pods/default/a" revision=12 bytes=31 code=OK ms=2 succeeded=true}. A missing or
   * invalid ID is shown as {@code -}, and only transactions have {@code succeeded}.
   *
   * @param request null if none was received
   * @param response null if none was sent; the revision is then 0
   */
  static String format(
      @Nullable String id,
      String rpc,
      @Nullable Object request,
      @Nullable Object response,
      Status.Code code,
      long nanos) {
    return "request="
        + (id != null && RequestId.isUsable(id) ? id : "-")
        + " rpc="
        + rpc
        + " key=\""
        + escaped(keyOf(request))
        + "\" revision="
        + revisionOf(response)
        + " bytes="
        + bytesOf(response)
        + " code="
        + code
        + " ms="
        + TimeUnit.NANOSECONDS.toMillis(nanos)
        + (response instanceof TxnResponse txn ? " succeeded=" + txn.getSucceeded() : "");
  }

  private static int bytesOf(@Nullable Object response) {
    return switch (response) {
      case Message message -> message.getSerializedSize();
      case RangeAnswer range -> range.size();
      case null, default -> 0;
    };
  }

  /**
   * Returns the time per step with a trailing space, such as {@code slowest=commit receive_ms=0
   * queue_ms=2 commit_ms=807 apply_ms=1 answer_ms=0 }. For a transaction, adds the number of
   * comparisons and operations. Empty if the request has no steps.
   *
   * @param now the completion time, from {@link System#nanoTime}
   */
  static String formatSteps(@Nullable Object request, EtcdRequestTrace trace, long now) {
    String steps = trace.text(now);
    String all = request instanceof TxnRequest txn ? steps + " ops=" + countOperations(txn) : steps;
    return all.isEmpty() ? "" : all.strip() + " ";
  }

  private static int countOperations(TxnRequest txn) {
    int sum = txn.getCompareCount();
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : branch) {
        sum += op.hasRequestTxn() ? countOperations(op.getRequestTxn()) : 1;
      }
    }
    return sum;
  }

  private static String escaped(ByteString key) {
    return key.size() <= MAX_KEY_BYTES
        ? TextFormat.escapeBytes(key)
        : TextFormat.escapeBytes(key.substring(0, MAX_KEY_BYTES)) + "...";
  }

  /** Returns the first key in the request. */
  private static ByteString keyOf(@Nullable Object request) {
    return switch (request) {
      case RangeRequest range -> range.getKey();
      case PutRequest put -> put.getKey();
      case DeleteRangeRequest delete -> delete.getKey();
      case TxnRequest txn when txn.getCompareCount() > 0 -> txn.getCompare(0).getKey();
      case TxnRequest txn when txn.getSuccessCount() > 0 -> keyOf(txn.getSuccess(0));
      case RequestOp op ->
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> keyOf(op.getRequestRange());
            case REQUEST_PUT -> keyOf(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> keyOf(op.getRequestDeleteRange());
            case REQUEST_TXN -> keyOf(op.getRequestTxn());
            case REQUEST_NOT_SET -> ByteString.EMPTY;
          };
      case null, default -> ByteString.EMPTY;
    };
  }

  /** Every etcd response has a header, and most headers hold the store's revision. */
  private static long revisionOf(@Nullable Object response) {
    if (response instanceof RangeAnswer range) {
      return range.header().getRevision();
    }
    if (!(response instanceof Message message)) {
      return 0;
    }
    FieldDescriptor header = message.getDescriptorForType().findFieldByName("header");
    return header != null && message.getField(header) instanceof ResponseHeader found
        ? found.getRevision()
        : 0;
  }
}
