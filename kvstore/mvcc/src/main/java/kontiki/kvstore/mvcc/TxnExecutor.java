package kontiki.kvstore.mvcc;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Compare;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.ResponseOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * Executes a transaction in three steps, as etcd does. It evaluates all comparisons, including
 * nested ones, against the initial state; then checks every operation that will run; and only then
 * applies them.
 */
final class TxnExecutor {
  private final EngineView view;
  private final StoreState before;
  private final StoreContext context;
  private final ResponseValues responses;
  private final @Nullable WriteTxn transaction;
  private int ranges;
  private int comparisons;

  /**
   * @param transaction null for a read-only transaction
   */
  TxnExecutor(
      EngineView view,
      StoreState before,
      StoreContext context,
      ResponseValues responses,
      @Nullable WriteTxn transaction) {
    this.view = view;
    this.before = before;
    this.context = context;
    this.responses = responses;
    this.transaction = transaction;
  }

  int ranges() {
    return ranges;
  }

  int comparisons() {
    return comparisons;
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
        case REQUEST_RANGE -> RangeScan.checkRevision(before, op.getRequestRange().getRevision());
        case REQUEST_PUT -> writer().check(op.getRequestPut());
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
    ranges++;
    RangeScan scan = new RangeScan(view, before, context, request);
    if (transaction != null && responses.isBounded()) {
      if (scan.isExemptFromSizeLimit()) {
        return responses.withoutSizeLimit(() -> responses.range(scan, request)).setHeader(header());
      }
      if (scan.loadsMoreThan(responses.remainingBytes())) {
        throw new AnswerTooLargeException(responses.remainingBytes());
      }
    }
    return responses.range(scan, request).setHeader(header());
  }

  private PutResponse.Builder put(PutRequest request) {
    return writer().put(request).setHeader(header());
  }

  private DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
    return writer().delete(request).setHeader(header());
  }

  private WriteTxn writer() {
    if (transaction == null) {
      throw new IllegalArgumentException("the transaction is not read-only");
    }
    return transaction;
  }

  private EngineView view() {
    return view;
  }

  private ResponseHeader header() {
    long revision = transaction == null ? before.revision() : transaction.revision();
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  /** For a missing key, a value comparison fails and all other fields compare as 0. */
  private boolean evaluate(Compare compare) {
    comparisons++;
    KeyRange range = new KeyRange(compare.getKey(), compare.getRangeEnd());
    if (range.isSingle()) {
      IndexEntry entry = IndexEntry.latest(view(), range.key());
      return entry == null ? evaluateForMissingKey(compare) : evaluateForKey(compare, entry);
    }
    try (IndexIterator keys = new IndexIterator(view(), range, IndexIterator.HEAD)) {
      IndexEntry entry = keys.next();
      if (entry == null) {
        return evaluateForMissingKey(compare);
      }
      while (entry != null && evaluateForKey(compare, entry)) {
        entry = keys.next();
      }
      return entry == null;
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

  private boolean evaluateForKey(Compare compare, IndexEntry entry) {
    int order =
        switch (compare.getTarget()) {
          case VALUE ->
              KeyRange.compare(
                  VersionTables.read(view, entry.revision()).value(), compare.getValue());
          case VERSION -> Long.compare(entry.version(), compare.getVersion());
          case CREATE -> Long.compare(entry.createRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(entry.revision().main(), compare.getModRevision());
          case LEASE -> Long.compare(entry.lease(), compare.getLease());
          case UNRECOGNIZED -> 0;
        };
    return result(compare, order);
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
