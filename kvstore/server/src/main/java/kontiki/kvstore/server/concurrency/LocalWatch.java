package kontiki.kvstore.server.concurrency;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.watch.ServerWatchStream;
import kontiki.kvstore.server.watch.WatchHub;
import kontiki.kvstore.server.watch.WatchSink;

/**
 * An in-process watch, read by one thread. Its queue is bounded: the hub buffers further responses
 * or rereads them from history.
 */
final class LocalWatch implements WatchSink, AutoCloseable {
  private static final int MAX_QUEUED_RESPONSES = 16;

  private final WatchHub hub;
  private final ArrayDeque<WatchResponse> queue = new ArrayDeque<>();
  private final ServerWatchStream stream;
  private CompletableFuture<Void> changed = new CompletableFuture<>();
  private boolean closed;

  LocalWatch(WatchHub hub) {
    this.hub = hub;
    this.stream = hub.open(this);
  }

  /** Starts watching a key or key range from the given revision. */
  LocalWatch watch(ByteString key, ByteString end, long fromRevision) {
    hub.create(
        stream,
        WatchCreateRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(end)
            .setStartRevision(fromRevision)
            .setFragment(true)
            .build());
    return this;
  }

  /**
   * Returns the next response, blocking {@code call} until there is one.
   *
   * @throws io.grpc.StatusRuntimeException if the server stops or the client cancels
   */
  WatchResponse next(LockOrElectionCall call) {
    while (true) {
      CompletableFuture<Void> signal;
      boolean wasFull;
      WatchResponse response;
      synchronized (this) {
        wasFull = queue.size() >= MAX_QUEUED_RESPONSES;
        response = queue.poll();
        if (response == null && closed) {
          throw EtcdError.STOPPED.asException();
        }
        signal = changed;
      }
      if (response != null) {
        if (wasFull) {
          hub.ready(stream);
        }
        return response;
      }
      call.await(signal);
    }
  }

  @Override
  public synchronized boolean ready() {
    return queue.size() < MAX_QUEUED_RESPONSES;
  }

  @Override
  public void send(MessageLite response) {
    WatchResponse decoded = decode(response);
    CompletableFuture<Void> signal;
    synchronized (this) {
      queue.add(decoded);
      signal = changed;
      changed = new CompletableFuture<>();
    }
    signal.complete(null);
  }

  private static WatchResponse decode(MessageLite response) {
    try {
      return response instanceof WatchResponse plain
          ? plain
          : WatchResponse.parseFrom(response.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the watch hub sent an invalid WatchResponse", e);
    }
  }

  @Override
  public void end(Status status) {
    CompletableFuture<Void> signal;
    synchronized (this) {
      closed = true;
      signal = changed;
    }
    signal.complete(null);
  }

  @Override
  public void close() {
    hub.close(stream);
  }
}
