package kontiki.kvstore.mvcc;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.ResponseOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;

/**
 * Executes a transaction in three steps, as etcd does. It evaluates all comparisons, including
 * nested ones, against the initial state; then checks every operation that will run; and only then
 * applies them.
 */
final class TxnExecution {
  private final Transaction transaction;
  private final long maxRangeBytes;
  private long rangeBytes;

  /**
   * @param maxRangeBytes the combined size limit for all ranges and previous values
   */
  TxnExecution(Transaction transaction, long maxRangeBytes) {
    this.transaction = transaction;
    this.maxRangeBytes = maxRangeBytes;
  }

  /**
   * The selected branch of a transaction, with the selected branches of its nested transactions in
   * order.
   */
  private record Path(boolean succeeded, List<RequestOp> ops, List<Path> nested) {}

  /**
   * Runs the transaction. The response has no top-level header.
   *
   * @throws RefusedException if an operation is invalid; nothing has been applied
   * @throws AnswerTooLargeException if the size limit is exceeded; some writes may have been
   *     applied
   */
  TxnResponse.Builder run(TxnRequest request) {
    Path path = decide(request);
    check(path);
    return execute(path);
  }

  private Path decide(TxnRequest request) {
    boolean succeeded = request.getCompareList().stream().allMatch(this::holds);
    List<RequestOp> ops = succeeded ? request.getSuccessList() : request.getFailureList();
    List<Path> nested = new ArrayList<>();
    for (RequestOp op : ops) {
      if (op.hasRequestTxn()) {
        nested.add(decide(op.getRequestTxn()));
      }
    }
    return new Path(succeeded, ops, nested);
  }

  private void check(Path path) {
    for (RequestOp op : path.ops()) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE ->
            Ranges.checkRevision(transaction.before(), op.getRequestRange().getRevision());
        case REQUEST_PUT -> transaction.check(op.getRequestPut());
        case REQUEST_DELETE_RANGE, REQUEST_TXN, REQUEST_NOT_SET -> {}
      }
    }
    path.nested().forEach(this::check);
  }

  private TxnResponse.Builder execute(Path path) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(path.succeeded());
    Iterator<Path> nested = path.nested().iterator();
    for (RequestOp op : path.ops()) {
      ResponseOp.Builder answer = response.addResponsesBuilder();
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> answer.setResponseRange(range(op.getRequestRange()));
        case REQUEST_PUT -> answer.setResponsePut(put(op.getRequestPut()));
        case REQUEST_DELETE_RANGE ->
            answer.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        case REQUEST_TXN ->
            answer.setResponseTxn(
                execute(nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
        case REQUEST_NOT_SET -> {}
      }
    }
    return response;
  }

  private RangeResponse.Builder range(RangeRequest request) {
    transaction.ranged();
    RangeResponse.Builder response =
        Ranges.range(transaction.view(), transaction.before(), request, maxRangeBytes - rangeBytes)
            .response(request.getKeysOnly());
    hold(response.getKvsList());
    return response.setHeader(header());
  }

  private PutResponse.Builder put(PutRequest request) {
    PutResponse.Builder response = transaction.put(request);
    if (response.hasPrevKv()) {
      hold(List.of(response.getPrevKv()));
    }
    return response.setHeader(header());
  }

  private DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
    DeleteRangeResponse.Builder response = transaction.delete(request, maxRangeBytes - rangeBytes);
    hold(response.getPrevKvsList());
    return response.setHeader(header());
  }

  private void hold(List<KeyValue> kvs) {
    for (KeyValue kv : kvs) {
      rangeBytes += kv.getSerializedSize();
    }
    if (rangeBytes > maxRangeBytes) {
      throw new AnswerTooLargeException(maxRangeBytes);
    }
  }

  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(transaction.revision()).build();
  }

  /** For a missing key, a value comparison fails and all other fields compare as 0. */
  private boolean holds(Compare compare) {
    transaction.compared();
    KeyRange range = new KeyRange(compare.getKey(), compare.getRangeEnd());
    if (range.isSingle()) {
      StoredVersion one = VersionScan.latest(transaction.view(), range.key());
      return one == null ? holdsForMissing(compare) : holds(compare, one);
    }
    if (range.isEmpty()) {
      return holdsForMissing(compare);
    }
    try (VersionScan scan = VersionScan.open(transaction.view(), range, VersionScan.HEAD)) {
      if (!scan.next()) {
        return holdsForMissing(compare);
      }
      do {
        if (!holds(compare, scan.version())) {
          return false;
        }
      } while (scan.next());
      return true;
    }
  }

  private static boolean holdsForMissing(Compare compare) {
    return switch (compare.getTarget()) {
      case VALUE -> false;
      case VERSION -> result(compare, Long.compare(0, compare.getVersion()));
      case CREATE -> result(compare, Long.compare(0, compare.getCreateRevision()));
      case MOD -> result(compare, Long.compare(0, compare.getModRevision()));
      case LEASE -> result(compare, Long.compare(0, compare.getLease()));
      case UNRECOGNIZED -> result(compare, 0);
    };
  }

  private static boolean holds(Compare compare, StoredVersion version) {
    int order =
        switch (compare.getTarget()) {
          case VALUE -> compareBytes(version.value(), compare.getValue());
          case VERSION -> Long.compare(version.version(), compare.getVersion());
          case CREATE -> Long.compare(version.createRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(version.revision().main(), compare.getModRevision());
          case LEASE -> Long.compare(version.lease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return result(compare, order);
  }

  private static int compareBytes(ByteString a, ByteString b) {
    return KeyRange.compare(a, b);
  }

  private static boolean result(Compare compare, int order) {
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}
