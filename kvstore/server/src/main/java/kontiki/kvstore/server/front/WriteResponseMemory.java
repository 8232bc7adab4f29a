package kontiki.kvstore.server.front;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.ResponseSize;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.memory.CallMemory;

/**
 * Reserves the memory for a write's response before the write is proposed, so that a write that
 * takes effect always gets its response. A write that may return many keys is measured first, and
 * carries a size limit in its command. If the keys outgrow that limit before the write is applied,
 * every member refuses it, and it is measured and proposed again. Thread-safe.
 */
public final class WriteResponseMemory {
  /** For this many keys, as in Kubernetes' updates, the largest possible values are assumed. */
  private static final int MAX_UNMEASURED_KEYS = 2;

  private static final long ANY_NUMBER = Integer.MAX_VALUE;

  /** What the keys may grow by, besides a quarter, between the measurement and the write. */
  private static final long MIN_MARGIN_BYTES = 64 << 10;

  private static final int MARGIN_GROWTH = 8;

  /** A parsed key-value needs at most this many times its serialized size. */
  private static final int MAX_HEAP_PER_BYTE = 16;

  private final Supplier<MvccStore> store;
  private final Function<Command, CompletableFuture<Outcome>> proposer;
  private final EtcdRequestLimits limits;
  private final Executor scans;

  public WriteResponseMemory(
      Supplier<MvccStore> store,
      Function<Command, CompletableFuture<Outcome>> proposer,
      EtcdRequestLimits limits,
      Executor scans) {
    this.store = store;
    this.proposer = proposer;
    this.limits = limits;
    this.scans = scans;
  }

  /**
   * @param maxBytes the size limit in the command
   * @param isLast whether no larger limit is allowed
   */
  private record Attempt(long maxBytes, long heapBytes, boolean isLast) {}

  /** Proposes a command that has no size limit yet, for the call that this thread serves. */
  CompletableFuture<Outcome> propose(Command command) {
    long keys = maxReturnedKeys(command);
    if (keys == 0) {
      return proposer.apply(command);
    }
    CallMemory memory = CallMemory.current();
    CompletableFuture<Outcome> outcome =
        keys <= MAX_UNMEASURED_KEYS
            ? propose(command, keys * limits.maxRequestBytes(), memory)
            : measureAndPropose(command, MIN_MARGIN_BYTES + Entry.sizeOf(command), memory);
    // A Lock or Campaign call stays open for long after its write.
    return outcome.whenComplete((result, _) ->
        memory.shrinkResponse(
            result instanceof Outcome.Done done
                ? (long) MAX_HEAP_PER_BYTE * done.response().getSerializedSize()
                : 0));
  }

  private CompletableFuture<Outcome> propose(Command command, long heapBytes, CallMemory memory) {
    return memory
        .reserveResponse(heapBytes)
        .thenCompose(isReserved ->
            isReserved
                ? proposer.apply(command)
                : CompletableFuture.completedFuture(new Outcome.Refused(memory.refuse())));
  }

  private CompletableFuture<Outcome> measureAndPropose(
      Command command, long marginBytes, CallMemory memory) {
    return CompletableFuture.supplyAsync(
            () -> plan(command, marginBytes, memory.maxResponseBytes()), scans)
        .thenCompose(attempt ->
            propose(withLimit(command, attempt.maxBytes), attempt.heapBytes, memory)
                .thenCompose(outcome ->
                    isTooLarge(outcome) && !attempt.isLast
                        ? measureAndPropose(command, marginBytes * MARGIN_GROWTH, memory)
                        : CompletableFuture.completedFuture(outcome)));
  }

  /**
   * A write that is too large is proposed too, with a limit that refuses it. Only applying it shows
   * which branch runs, and whether the caller has permission.
   */
  private Attempt plan(Command command, long marginBytes, long maxHeapBytes) {
    ResponseSize size = measure(command);
    long margin = size.bytes() / 4 + marginBytes;
    long heapBytes = size.heapBytes() + size.heapBytes() / 4 + marginBytes;
    if (heapBytes <= maxHeapBytes && size.bytes() + margin <= limits.maxRangeBytes()) {
      return new Attempt(size.bytes() + margin, heapBytes, false);
    }
    // A size limit counts all keys of a sorted range, although only the first few are returned.
    long largestValues = maxReturnedKeys(command) * limits.maxRequestBytes();
    if (largestValues <= Math.min(maxHeapBytes, limits.maxRangeBytes())) {
      return new Attempt(Long.MAX_VALUE, largestValues, true);
    }
    long maxBytes =
        size.heapBytes() <= maxHeapBytes
            ? size.bytes() + maxHeapBytes - size.heapBytes()
            : size.bytesThatFit(maxHeapBytes);
    return new Attempt(Math.min(maxBytes, limits.maxRangeBytes()), heapBytes, true);
  }

  private ResponseSize measure(Command command) {
    try (StoreView view = store.get().view()) {
      ResponseSize size = new ResponseSize(view, limits.maxRangeBytes());
      Command write = command instanceof Command.As as ? as.command() : command;
      if (write instanceof Command.Txn txn) {
        size.add(txn.request());
      } else if (write instanceof Command.DeleteRange delete) {
        size.add(delete.request());
      }
      return size;
    }
  }

  private static boolean isTooLarge(Outcome outcome) {
    return outcome instanceof Outcome.Refused(EtcdError error)
        && (error == EtcdError.TXN_ANSWER_TOO_LARGE || error == EtcdError.DELETE_ANSWER_TOO_LARGE);
  }

  private static Command withLimit(Command command, long maxBytes) {
    return switch (command) {
      case Command.As as -> new Command.As(as.identity(), withLimit(as.command(), maxBytes));
      case Command.DeleteRange delete -> new Command.DeleteRange(delete.request(), maxBytes);
      case Command.Txn txn -> new Command.Txn(withoutExemptRanges(txn.request()), maxBytes);
      default -> throw new IllegalArgumentException("returns no range: " + command);
    };
  }

  /** Members do not count a range with the largest possible key limit against the size limit. */
  private static TxnRequest withoutExemptRanges(TxnRequest txn) {
    TxnRequest.Builder copy = txn.toBuilder().clearSuccess().clearFailure();
    txn.getSuccessList().forEach(op -> copy.addSuccess(withoutExemptRanges(op)));
    txn.getFailureList().forEach(op -> copy.addFailure(withoutExemptRanges(op)));
    return copy.build();
  }

  private static RequestOp withoutExemptRanges(RequestOp op) {
    if (op.hasRequestTxn()) {
      return op.toBuilder().setRequestTxn(withoutExemptRanges(op.getRequestTxn())).build();
    }
    return op.getRequestRange().getLimit() == Long.MAX_VALUE
        ? op.toBuilder()
            .setRequestRange(op.getRequestRange().toBuilder().setLimit(Long.MAX_VALUE - 1))
            .build()
        : op;
  }

  private static long maxReturnedKeys(Command command) {
    return switch (command) {
      case Command.As as -> maxReturnedKeys(as.command());
      case Command.Put put -> put.request().getPrevKv() ? 1 : 0;
      case Command.DeleteRange delete -> maxReturnedKeys(delete.request());
      case Command.Txn txn -> maxReturnedKeys(txn.request());
      default -> 0;
    };
  }

  /** Returns how many keys the response may hold. */
  static long maxReturnedKeys(TxnRequest txn) {
    return Math.max(maxReturnedKeys(txn.getSuccessList()), maxReturnedKeys(txn.getFailureList()));
  }

  private static long maxReturnedKeys(List<RequestOp> ops) {
    long keys = 0;
    for (RequestOp op : ops) {
      keys +=
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> maxReturnedKeys(op.getRequestRange());
            case REQUEST_TXN -> maxReturnedKeys(op.getRequestTxn());
            case REQUEST_DELETE_RANGE -> maxReturnedKeys(op.getRequestDeleteRange());
            case REQUEST_PUT -> op.getRequestPut().getPrevKv() ? 1 : 0;
            case REQUEST_NOT_SET -> 0;
          };
    }
    return Math.min(keys, ANY_NUMBER);
  }

  private static long maxReturnedKeys(RangeRequest range) {
    if (range.getRangeEnd().isEmpty()) {
      return 1;
    }
    return range.getLimit() > 0 ? Math.min(range.getLimit(), ANY_NUMBER) : ANY_NUMBER;
  }

  private static long maxReturnedKeys(DeleteRangeRequest delete) {
    if (!delete.getPrevKv()) {
      return 0;
    }
    return delete.getRangeEnd().isEmpty() ? 1 : ANY_NUMBER;
  }
}
