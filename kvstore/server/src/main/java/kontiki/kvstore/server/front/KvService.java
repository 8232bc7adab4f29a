package kontiki.kvstore.server.front;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.CompactionResponse;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.mvcc.Command;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.mvcc.RangeAnswer;
import kontiki.kvstore.mvcc.RefusedException;
import kontiki.kvstore.mvcc.RequestChecks;
import kontiki.kvstore.mvcc.ResponseSize;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.server.auth.AuthInterceptor;
import kontiki.kvstore.server.memory.CallMemory;
import kontiki.kvstore.server.metrics.StoreMetrics;
import kontiki.kvstore.server.raft.RaftNode;
import kontiki.kvstore.server.telemetry.EtcdRequestTrace;

/**
 * Implements the KV API. Writes are proposed to raft and completed on the apply thread. Reads run
 * on a background thread that may block, after a read barrier unless they are serializable.
 */
public final class KvService extends KVGrpc.KVImplBase {
  /** Methods that hand off their work to another thread. All others may block. */
  private static final Set<String> NON_BLOCKING_METHODS =
      Set.of(
          KVGrpc.getRangeMethod().getFullMethodName(),
          KVGrpc.getPutMethod().getFullMethodName(),
          KVGrpc.getDeleteRangeMethod().getFullMethodName(),
          KVGrpc.getTxnMethod().getFullMethodName());

  /** Overhead of a write in an etcd log entry; etcd applies the size limit to the entry. */
  private static final int ENVELOPE_BYTES = 18;

  private final RaftNode node;
  private final AuthInterceptor authInterceptor;
  private final EtcdRequestLimits limits;
  private final WriteResponseMemory writes;
  private final CompactionWorker compaction;
  private final StoreMetrics meters;
  private final Executor scans;

  /**
   * @param scans runs reads of more than one key, which may use a CPU for long
   */
  public KvService(
      RaftNode node,
      AuthInterceptor authInterceptor,
      EtcdRequestLimits limits,
      SpaceQuota quota,
      CompactionWorker compaction,
      StoreMetrics meters,
      Executor scans) {
    this.scans = scans;
    this.meters = meters;
    this.node = node;
    this.authInterceptor = authInterceptor;
    this.limits = limits;
    this.writes = new WriteResponseMemory(node::store, quota::propose, limits, scans);
    this.compaction = compaction;
  }

  /**
   * Returns whether the method hands off its request without blocking. False while auth is enabled,
   * because authenticating the caller may block.
   */
  public boolean neverBlocks(String method) {
    return NON_BLOCKING_METHODS.contains(method) && !node.store().auth().enabled();
  }

  /** Returns the service definition that sends ranges in their stored encoding. */
  ServerServiceDefinition bindEncodedService() {
    return new EncodedServiceBuilder(bindService())
        .replaceMethod(KVGrpc.getRangeMethod(), ServerCalls.asyncUnaryCall(this::encodedRange))
        .replaceMethod(
            KVGrpc.getRangeStreamMethod(),
            ServerCalls.asyncServerStreamingCall(this::encodedStream))
        .build();
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> client) {
    range(request, KvService::parsed, client);
  }

  private void encodedRange(RangeRequest request, StreamObserver<Object> client) {
    range(request, KvService::encoded, client);
  }

  private static RangeResponse parsed(StoreView view, RangeRequest request, long maxBytes) {
    return view.range(request, maxBytes, CallMemory.current()::requireResponse);
  }

  private static Object encoded(StoreView view, RangeRequest request, long maxBytes) {
    if (!RangeAnswer.suits(view, request)) {
      return parsed(view, request, maxBytes);
    }
    CallMemory memory = CallMemory.current();
    RangeAnswer response = RangeAnswer.of(view, request, maxBytes);
    long bytes =
        switch (memory.protocol()) {
          case GRPC -> response.size();
          case JSON -> ResponseSize.heapBytes(response.size(), response.keys());
        };
    try {
      memory.requireResponse(bytes);
    } catch (RuntimeException e) {
      response.close();
      throw e;
    }
    memory.shrinkResponse(bytes);
    return response;
  }

  private interface RangeReader<T> {
    T read(StoreView view, RangeRequest request, long maxBytes);
  }

  private <T> void range(RangeRequest request, RangeReader<T> reader, StreamObserver<T> client) {
    if (rejectIfInvalid(() -> RequestChecks.check(request), client)) {
      return;
    }
    read(
        request.getSerializable(),
        request.getRangeEnd().isEmpty() ? node.background() : scans,
        view -> {
          authInterceptor.access(view).check(request);
          meters.recordRead(1);
          return meters.timeRange(() -> reader.read(view, request, limits.maxRangeBytes()));
        },
        client);
  }

  /**
   * Runs a read on the executor, after a read barrier unless it is serializable. Does not block the
   * calling thread.
   */
  private <T> void read(
      boolean serializable,
      Executor executor,
      Function<StoreView, T> reader,
      StreamObserver<T> client) {
    Runnable response =
        Context.current()
            .wrap(
                EtcdRequestTrace.propagate(() ->
                    GrpcResponses.respondWithinMemory(() -> fromView(reader), executor, client)));
    if (serializable) {
      executor.execute(response);
      return;
    }
    EtcdRequestTrace.enter(EtcdRequestTrace.Step.INDEX);
    var _ =
        node.reads()
            .barrier()
            .whenComplete((outcome, failure) -> {
              if (failure != null) {
                GrpcResponses.fail(failure, client);
              } else if (outcome instanceof Outcome.Refused refused) {
                client.onError(refused.error().asException());
              } else {
                executor.execute(response);
              }
            });
  }

  private <T> T fromView(Function<StoreView, T> reader) {
    EtcdRequestTrace.enter(EtcdRequestTrace.Step.RANGE);
    try (StoreView view = node.store().view()) {
      T response = reader.apply(view);
      EtcdRequestTrace.enter(EtcdRequestTrace.Step.ANSWER);
      return response;
    }
  }

  private void encodedStream(RangeRequest request, StreamObserver<Object> client) {
    try {
      RequestChecks.check(request);
      RangeStream.check(request);
      awaitReadIndex(request.getSerializable());
      meters.recordRead(1);
      RangeStream.start(
          authorizedView(request), request, (ServerCallStreamObserver<Object>) client);
    } catch (RuntimeException e) {
      GrpcResponses.fail(e, client);
    }
  }

  /** Opens a view and checks that the client may read the range. The caller must close the view. */
  private StoreView authorizedView(RangeRequest request) {
    StoreView view = node.store().view();
    try {
      authInterceptor.access(view).check(request);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
    return view;
  }

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> client) {
    if (rejectIfInvalid(() -> RequestChecks.check(request), client)
        || rejectIfTooLarge(request, client)) {
      return;
    }
    GrpcResponses.respondWhenDone(
        authInterceptor.propose(new Command.Put(request), writes::propose),
        PutResponse.class,
        client);
  }

  @Override
  public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> client) {
    if (rejectIfInvalid(() -> RequestChecks.check(request), client)
        || rejectIfTooLarge(request, client)) {
      return;
    }
    GrpcResponses.respondWhenDone(
        authInterceptor.propose(new Command.DeleteRange(request), writes::propose),
        DeleteRangeResponse.class,
        client);
  }

  @Override
  public void txn(TxnRequest request, StreamObserver<TxnResponse> client) {
    if (rejectIfInvalid(
        () -> {
          RequestChecks.check(request, limits.maxTxnOps());
          checkRevisions(request, node.store().state().compactRevision() > 0 ? 0 : -1);
        },
        client)) {
      return;
    }
    if (!hasWrites(request)) {
      read(
          isSerializable(request),
          readsOneKey(request) ? node.background() : scans,
          view -> read(view, request),
          client);
      return;
    }
    if (rejectIfTooLarge(request, client)) {
      return;
    }
    GrpcResponses.respondWhenDone(
        authInterceptor.propose(new Command.Txn(request), writes::propose),
        TxnResponse.class,
        client);
  }

  /**
   * As in etcd, a negative revision means the latest in a plain range, but is treated as compacted
   * in a transaction. The check is here rather than at apply time, because members of all versions
   * must apply entries identically.
   */
  private static void checkRevisions(TxnRequest txn, long oldest) {
    for (List<RequestOp> ops : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp op : ops) {
        if (op.hasRequestRange() && op.getRequestRange().getRevision() < oldest) {
          throw new RefusedException(EtcdError.COMPACTED);
        }
        if (op.hasRequestTxn()) {
          checkRevisions(op.getRequestTxn(), oldest);
        }
      }
    }
  }

  @Override
  public void compact(CompactionRequest request, StreamObserver<CompactionResponse> client) {
    var done = authInterceptor.propose(new Command.Compact(request.getRevision()));
    GrpcResponses.respondWhenDone(
        request.getPhysical()
            ? done.thenCompose(outcome -> afterPhysicalCompaction(outcome, request.getRevision()))
            : done,
        CompactionResponse.class,
        client);
  }

  private CompletableFuture<Outcome> afterPhysicalCompaction(Outcome outcome, long revision) {
    return switch (outcome) {
      case Outcome.Refused _ -> CompletableFuture.completedFuture(outcome);
      case Outcome.Done _, Outcome.Unanswered _ ->
          compaction.whenFinished(revision).thenApply(_ -> outcome);
    };
  }

  private TxnResponse read(StoreView view, TxnRequest request) {
    authInterceptor.access(view).check(request);
    TxnResponse response =
        view.read(request, limits.maxRangeBytes(), CallMemory.current()::requireResponse);
    meters.recordRead(request.getCompareCount() + response.getResponsesCount());
    return response;
  }

  /** Waits for a read barrier unless the read is serializable. */
  private void awaitReadIndex(boolean serializable) {
    if (!serializable) {
      EtcdRequestTrace.enter(EtcdRequestTrace.Step.INDEX);
      GrpcResponses.awaitBarrier(node.reads().barrier());
    }
    EtcdRequestTrace.enter(EtcdRequestTrace.Step.RANGE);
  }

  private static boolean rejectIfInvalid(Runnable check, StreamObserver<?> client) {
    try {
      check.run();
      return false;
    } catch (RuntimeException e) {
      GrpcResponses.fail(e, client);
      return true;
    }
  }

  private boolean rejectIfTooLarge(MessageLite request, StreamObserver<?> client) {
    boolean large = request.getSerializedSize() + ENVELOPE_BYTES > limits.maxRequestBytes();
    if (large) {
      client.onError(EtcdError.REQUEST_TOO_LARGE.asException());
    }
    return large;
  }

  private static boolean hasWrites(TxnRequest txn) {
    return txn.getSuccessList().stream().anyMatch(KvService::hasWrites)
        || txn.getFailureList().stream().anyMatch(KvService::hasWrites);
  }

  private static boolean hasWrites(RequestOp op) {
    return switch (op.getRequestCase()) {
      case REQUEST_PUT, REQUEST_DELETE_RANGE -> true;
      case REQUEST_TXN -> hasWrites(op.getRequestTxn());
      case REQUEST_RANGE, REQUEST_NOT_SET -> false;
    };
  }

  private static boolean readsOneKey(TxnRequest txn) {
    return txn.getCompareList().stream().allMatch(compare -> compare.getRangeEnd().isEmpty())
        && WriteResponseMemory.maxReturnedKeys(txn) <= 1
        && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .allMatch(op -> !op.hasRequestTxn() && op.getRequestRange().getRangeEnd().isEmpty());
  }

  private static boolean isSerializable(TxnRequest txn) {
    return txn.getSuccessList().stream().allMatch(KvService::isSerializable)
        && txn.getFailureList().stream().allMatch(KvService::isSerializable);
  }

  private static boolean isSerializable(RequestOp op) {
    return op.hasRequestRange() && op.getRequestRange().getSerializable();
  }
}
