package kontiki.kvstore.server.front;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.server.raft.RaftStatus;

/**
 * Tracks the leader and enforces the require-leader metadata. Such calls are rejected while there
 * is no leader, and such streams are closed after a timeout without one, so that clients move to a
 * member of the majority. Thread-safe; {@link #tick} must be called periodically.
 */
public final class LeaderMonitor implements ServerInterceptor {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final Supplier<RaftStatus> role;
  private final Executor background;
  private final long timeoutNanos;
  private final Set<AbortableGrpcServerCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
  private long lastSeenNanos = System.nanoTime();
  private long lastLeader;
  private final AtomicLong leaderChanges = new AtomicLong();

  /**
   * @param background runs tasks that may block
   */
  public LeaderMonitor(Supplier<RaftStatus> role, Executor background, Duration timeout) {
    this.role = role;
    this.background = background;
    this.timeoutNanos = timeout.toNanos();
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!"true".equals(headers.get(HAS_LEADER))) {
      return next.startCall(call, headers);
    }
    if (!role.get().hasLeader()) {
      call.close(EtcdError.NO_LEADER.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    if (call.getMethodDescriptor().getType() == MethodType.UNARY) {
      return next.startCall(call, headers);
    }
    AbortableGrpcServerCall<Q, R> stream = new AbortableGrpcServerCall<>(call, streams::remove);
    streams.add(stream);
    return stream.wrapListener(next.startCall(stream, headers));
  }

  /** Returns the number of leader changes seen. */
  public long leaderChanges() {
    return leaderChanges.get();
  }

  /** Registers a task to run on every {@link #tick}. */
  public void onTick(Runnable task) {
    tasks.add(task);
  }

  /** Must be called by one thread, several times per timeout. */
  public void tick() {
    tasks.forEach(Runnable::run);
    RaftStatus current = role.get();
    if (current.hasLeader()) {
      lastSeenNanos = System.nanoTime();
      if (current.leader() != lastLeader) {
        lastLeader = current.leader();
        leaderChanges.incrementAndGet();
      }
    } else if (System.nanoTime() - lastSeenNanos > timeoutNanos) {
      for (AbortableGrpcServerCall<?, ?> stream : streams) {
        background.execute(() -> stream.abort(EtcdError.NO_LEADER.status()));
      }
    }
  }
}
