package kontiki.kvstore.api;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.CompactionResponse;
import kontiki.kvstore.api.pb.DeleteRangeRequest;
import kontiki.kvstore.api.pb.DeleteRangeResponse;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrantRequest;
import kontiki.kvstore.api.pb.LeaseGrantResponse;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseRevokeRequest;
import kontiki.kvstore.api.pb.LeaseRevokeResponse;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.PutResponse;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.StatusRequest;
import kontiki.kvstore.api.pb.StatusResponse;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;

/**
 * A small blocking client for any etcd v3 server. Thread-safe.
 *
 * <p>Retries follow clientv3: a read is retried on UNAVAILABLE, but a write is retried only if the
 * connection could not be established, because after any other failure it may already have been
 * applied. Other failures are thrown as a {@link StatusRuntimeException} with etcd's code and
 * message. The deadline covers each call including its retries.
 */
public final class KvClient implements AutoCloseable {
  private static final long CLOSE_SECONDS = 2;

  private final ManagedChannel channel;
  private final Duration deadline;
  private final RetryPolicy retries;

  public KvClient(ManagedChannel channel) {
    this(channel, Duration.ofSeconds(10), RetryPolicy.DEFAULT);
  }

  /** Creates a client that owns the channel: closing the client closes the channel. */
  public KvClient(ManagedChannel channel, Duration deadline, RetryPolicy retries) {
    this.channel = channel;
    this.deadline = deadline;
    this.retries = retries;
  }

  public RangeResponse range(RangeRequest request) {
    return read(remaining -> kv(remaining).range(request));
  }

  /** Fails with RESOURCE_EXHAUSTED instead of receiving a response that is larger than this. */
  public RangeResponse range(RangeRequest request, int maxResponseBytes) {
    return read(
        remaining -> kv(remaining).withMaxInboundMessageSize(maxResponseBytes).range(request));
  }

  /** Reads the latest value of every key in the range. The read is linearizable. */
  public RangeResponse range(KeyRange range) {
    return range(RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end()).build());
  }

  public PutResponse put(PutRequest request) {
    return write(remaining -> kv(remaining).put(request));
  }

  public PutResponse put(ByteString key, ByteString value) {
    return put(PutRequest.newBuilder().setKey(key).setValue(value).build());
  }

  public DeleteRangeResponse delete(DeleteRangeRequest request) {
    return write(remaining -> kv(remaining).deleteRange(request));
  }

  public TxnResponse txn(TxnRequest request) {
    return write(remaining -> callUnary(KVGrpc.getTxnMethod(), request, remaining));
  }

  public CompactionResponse compact(CompactionRequest request) {
    return write(remaining -> kv(remaining).compact(request));
  }

  /**
   * Grants a lease.
   *
   * @param id the lease ID, or 0 to let the server choose one
   */
  public LeaseGrantResponse leaseGrant(long ttlSeconds, long id) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).setID(id).build();
    return write(remaining -> lease(remaining).leaseGrant(request));
  }

  public LeaseRevokeResponse leaseRevoke(long id) {
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    return write(remaining -> lease(remaining).leaseRevoke(request));
  }

  /** Returns the status of the member that serves the call, which may be any of the endpoints. */
  public StatusResponse status() {
    return read(remaining ->
        MaintenanceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(remaining)
            .status(StatusRequest.getDefaultInstance()));
  }

  /**
   * Starts a watch that survives connection loss by resuming after the last delivered revision. The
   * listener is called on a dedicated virtual thread, in revision order and with complete revisions
   * only. Nothing is read from the server while the listener runs.
   */
  public KvWatch watch(WatchCreateRequest request, WatchListener listener) {
    return KvWatch.start(channel, request, listener, retries);
  }

  /** Returns the channel, for RPCs that this class does not offer. Such calls are not retried. */
  public Channel channel() {
    return channel;
  }

  public LeaseGrpc.LeaseStub leases() {
    return LeaseGrpc.newStub(channel);
  }

  public ClusterGrpc.ClusterBlockingStub cluster() {
    return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(deadline);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(deadline);
  }

  @Override
  public void close() {
    channel.shutdownNow();
    try {
      channel.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Wakes the caller once. A blocking stub wakes it for the headers, the message and the status.
   */
  private <Q, A> A callUnary(MethodDescriptor<Q, A> method, Q request, Duration remaining) {
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(remaining).withExecutor(Runnable::run);
    Future<A> response = ClientCalls.futureUnaryCall(channel.newCall(method, options), request);
    try {
      return response.get();
    } catch (ExecutionException e) {
      throw Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e));
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw Status.CANCELLED
          .withDescription("Thread interrupted")
          .withCause(e)
          .asRuntimeException();
    }
  }

  private KVGrpc.KVBlockingStub kv(Duration remaining) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(remaining);
  }

  private LeaseGrpc.LeaseBlockingStub lease(Duration remaining) {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(remaining);
  }

  private <T> T read(Function<Duration, T> call) {
    return call(call, true);
  }

  private <T> T write(Function<Duration, T> call) {
    return call(call, false);
  }

  private <T> T call(Function<Duration, T> call, boolean read) {
    long end = System.nanoTime() + deadline.toNanos();
    for (int attempt = 1; ; attempt++) {
      try {
        return call.apply(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
      } catch (StatusRuntimeException e) {
        boolean retryable = read ? unavailable(e.getStatus()) : neverSent(e.getStatus());
        Duration delay = retries.delayAfter(attempt);
        if (!retryable
            || attempt >= retries.attempts()
            || end - System.nanoTime() < delay.toNanos()) {
          throw e;
        }
        sleep(delay, e);
      }
    }
  }

  private static void sleep(Duration delay, StatusRuntimeException cause) {
    try {
      Thread.sleep(delay);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw cause;
    }
  }

  static boolean unavailable(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE;
  }

  /** Returns whether the request cannot have reached a server because connecting failed. */
  static boolean neverSent(Status status) {
    if (!unavailable(status)) {
      return false;
    }
    for (Throwable t = status.getCause(); t != null; t = t.getCause()) {
      if (t instanceof ConnectException) {
        return true;
      }
    }
    return false;
  }
}
