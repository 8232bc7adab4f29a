package kontiki.kvstore.server.concurrency;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.LockGrpc;
import kontiki.kvstore.api.pb.LockRequest;
import kontiki.kvstore.api.pb.LockResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.UnlockRequest;
import kontiki.kvstore.api.pb.UnlockResponse;
import kontiki.kvstore.server.concurrency.LockWaitQueue.Waiter;

/**
 * Implements locks. {@code Lock} returns once the caller's key is the oldest under the prefix, and
 * {@code Unlock} deletes the key. As with any lease-based lock, a paused holder may lose it; use
 * the key's create revision as a fencing token. Thread-safe.
 */
public final class LockService extends LockGrpc.LockImplBase {
  private final LocalKvClient store;
  private final LockWaitQueue waitQueue;
  private final BlockingRpcRunner calls;

  LockService(LocalKvClient store, LockWaitQueue waitQueue, BlockingRpcRunner calls) {
    this.store = store;
    this.waitQueue = waitQueue;
    this.calls = calls;
  }

  @Override
  public void lock(LockRequest request, StreamObserver<LockResponse> client) {
    calls.start(
        client,
        call -> {
          ByteString prefix = LockWaitQueue.prefix(request.getName());
          long lease = store.leaseOrGrant(request.getLease());
          ByteString key = LockWaitQueue.key(prefix, lease);
          TxnResponse enqueued =
              store.txn(
                  TxnRequest.newBuilder()
                      .addCompare(LocalKvClient.createdAt(key, 0))
                      .addSuccess(LocalKvClient.put(key, ByteString.EMPTY, lease))
                      .addSuccess(LocalKvClient.get(LocalKvClient.first(prefix)))
                      .addFailure(LocalKvClient.get(LockWaitQueue.singleKey(key)))
                      .addFailure(LocalKvClient.get(LocalKvClient.first(prefix))));
          long created =
              enqueued.getSucceeded()
                  ? enqueued.getHeader().getRevision()
                  : enqueued.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
          KeyValue first = enqueued.getResponses(1).getResponseRange().getKvs(0);
          ResponseHeader header =
              first.getCreateRevision() == created && !call.isCanceled()
                  ? enqueued.getHeader()
                  : awaitLock(new Waiter(prefix, key, created), call);
          client.onNext(LockResponse.newBuilder().setHeader(header).setKey(key).build());
          client.onCompleted();
        });
  }

  /** Waits for the lock, and deletes the caller's key if the wait fails. */
  private ResponseHeader awaitLock(Waiter own, LockOrElectionCall call) {
    ResponseHeader acquired;
    try {
      acquired = waitQueue.awaitTurn(own, call);
      call.throwIfCanceled();
    } catch (StatusRuntimeException e) {
      waitQueue.leave(own);
      throw e;
    }
    if (acquired == null) {
      throw BlockingRpcRunner.recipeError("mutex: session is expired");
    }
    return acquired;
  }

  @Override
  public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> client) {
    BlockingRpcRunner.respond(
        client,
        () ->
            UnlockResponse.newBuilder()
                .setHeader(store.delete(request.getKey()).getHeader())
                .build());
  }
}
