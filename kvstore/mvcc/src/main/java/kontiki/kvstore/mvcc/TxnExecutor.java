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
final class TxnExecutor {
  private final WriteTxn transaction;
  private final long maxRangeBytes;
  private long rangeBytes;

  /**
   * @param maxRangeBytes the combined size limit for all ranges and previous values
   */
  TxnExecutor(WriteTxn transaction, long maxRangeBytes) {
    this.transaction = transaction;
    this.maxRangeBytes = maxRangeBytes;
  }

  /** A transaction's selected branch, with those of its nested transactions in order. */
  private record Branch(boolean succeeded, List<RequestOp> ops, List<Branch> nested) {}

  /**
   * Runs the transaction. The response has no top-level header.
   *
   * @throws RefusedException if an operation is invalid; nothing has been applied
   * @throws AnswerTooLargeException if the size limit is exceeded; some writes may have been
   *     applied
   */
  TxnResponse.Builder run(TxnRequest request) {
    Branch branch = selectBranch(request);
    check(branch);
    return execute(branch);
  }

  private Branch selectBranch(TxnRequest request) {
    boolean succeeded = request.getCompareList().stream().allMatch(this::evaluate);
    List<RequestOp> ops = succeeded ? request.getSuccessList() : request.getFailureList();
    List<Branch> nested = new ArrayList<>();
    for (RequestOp op : ops) {
      if (op.hasRequestTxn()) {
        nested.add(selectBranch(op.getRequestTxn()));
      }
    }
    return new Branch(succeeded, ops, nested);
  }

  private void check(Branch branch) {
    for (RequestOp op : branch.ops()) {
      switch (op.getRequestCase()) {
        case REQUEST_RANGE ->
            RangeExecutor.checkRevision(transaction.before(), op.getRequestRange().getRevision());
        case REQUEST_PUT -> transaction.check(op.getRequestPut());
        case REQUEST_DELETE_RANGE, REQUEST_TXN, REQUEST_NOT_SET -> {}
      }
    }
    branch.nested().forEach(this::check);
  }

  private TxnResponse.Builder execute(Branch branch) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded());
    Iterator<Branch> nested = branch.nested().iterator();
    for (RequestOp op : branch.ops()) {
      ResponseOp.Builder opResponse = response.addResponsesBuilder();
      switch (op.getRequestCase()) {
        case REQUEST_RANGE -> opResponse.setResponseRange(range(op.getRequestRange()));
        case REQUEST_PUT -> opResponse.setResponsePut(put(op.getRequestPut()));
        case REQUEST_DELETE_RANGE ->
            opResponse.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
        case REQUEST_TXN ->
            opResponse.setResponseTxn(
                execute(nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
        case REQUEST_NOT_SET -> {}
      }
    }
    return response;
  }

  private RangeResponse.Builder range(RangeRequest request) {
    transaction.countRange();
    RangeResponse.Builder response =
        RangeExecutor.range(
                transaction.view(), transaction.before(), request, maxRangeBytes - rangeBytes)
            .response(request.getKeysOnly());
    chargeBytes(response.getKvsList());
    return response.setHeader(header());
  }

  private PutResponse.Builder put(PutRequest request) {
    PutResponse.Builder response = transaction.put(request);
    if (response.hasPrevKv()) {
      chargeBytes(List.of(response.getPrevKv()));
    }
    return response.setHeader(header());
  }

  private DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
    DeleteRangeResponse.Builder response = transaction.delete(request, maxRangeBytes - rangeBytes);
    chargeBytes(response.getPrevKvsList());
    return response.setHeader(header());
  }

  private void chargeBytes(List<KeyValue> kvs) {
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
  private boolean evaluate(Compare compare) {
    transaction.countComparison();
    KeyRange range = new KeyRange(compare.getKey(), compare.getRangeEnd());
    if (range.isSingle()) {
      StoredVersion version = VersionIterator.latest(transaction.view(), range.key());
      return version == null ? evaluateForMissingKey(compare) : evaluate(compare, version);
    }
    if (range.isEmpty()) {
      return evaluateForMissingKey(compare);
    }
    try (VersionIterator scan =
        VersionIterator.open(transaction.view(), range, VersionIterator.HEAD)) {
      if (!scan.next()) {
        return evaluateForMissingKey(compare);
      }
      do {
        if (!evaluate(compare, scan.version())) {
          return false;
        }
      } while (scan.next());
      return true;
    }
  }

  private static boolean evaluateForMissingKey(Compare compare) {
    return switch (compare.getTarget()) {
      case VALUE -> false;
      case VERSION -> result(compare, Long.compare(0, compare.getVersion()));
      case CREATE -> result(compare, Long.compare(0, compare.getCreateRevision()));
      case MOD -> result(compare, Long.compare(0, compare.getModRevision()));
      case LEASE -> result(compare, Long.compare(0, compare.getLease()));
      case UNRECOGNIZED -> result(compare, 0);
    };
  }

  private static boolean evaluate(Compare compare, StoredVersion version) {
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
