package kontiki.bench.kv;

import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongPredicate;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;

/**
 * A watch stream shared by several benchmark watchers. Events arrive on the stream's event loop;
 * the lock synchronizes them with the end of the round.
 */
final class BenchWatchStream extends ClientCall.Listener<WatchResponse> implements AutoCloseable {
  private final ClientCall<WatchRequest, WatchResponse> call;
  private final BenchConnectionStats stats;
  private final CountDownLatch created;
  private final List<WatchDeliveryCheck> checks = new ArrayList<>();
  private final Queue<WatchDeliveryCheck> unconfirmed = new ArrayDeque<>();
  private final Map<Long, WatchDeliveryCheck> byId = new HashMap<>();
  private long roundEndNanos = Long.MAX_VALUE;
  private boolean finished;

  BenchWatchStream(Channel channel, BenchConnectionStats stats, CountDownLatch created) {
    this.call = channel.newCall(WatchGrpc.getWatchMethod(), UnaryCallBenchOperation.OPTIONS);
    this.stats = stats;
    this.created = created;
    call.start(this, new Metadata());
    call.request(1);
  }

  /** Adds a watcher that expects the writes {@code first, first + step ...}. */
  void watch(WatchCreateRequest create, long first, long step, LongPredicate uncertain) {
    var check =
        new WatchDeliveryCheck(
            first, step, uncertain, (fault, n) -> stats.recordFailure(fault.name(), n));
    synchronized (this) {
      checks.add(check);
      unconfirmed.add(check);
    }
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
  }

  /** Sets the time at which the round ends, in {@link System#nanoTime} units. */
  synchronized void setRoundEnd(long endNanos) {
    roundEndNanos = endNanos;
  }

  synchronized boolean isComplete(long writes) {
    return finished || checks.stream().allMatch(check -> check.isComplete(writes));
  }

  /** Stops accepting events and reports which of the given number of writes are missing. */
  synchronized void finish(long writes) {
    finished = true;
    checks.forEach(check -> check.finish(writes));
  }

  @Override
  public synchronized void onMessage(WatchResponse message) {
    if (finished) {
      return;
    }
    if (message.getCanceled()) {
      stats.recordFailure("WATCH_CANCELED");
    } else if (message.getCreated()) {
      confirm(message.getWatchId());
    }
    var check = byId.get(message.getWatchId());
    if (check != null && message.getEventsCount() > 0) {
      long now = System.nanoTime();
      for (int i = 0; i < message.getEventsCount(); i++) {
        onEvent(check, message.getEvents(i), now);
      }
    }
    call.request(1);
  }

  /** The server confirms a stream's watchers in the order they were requested. */
  private void confirm(long id) {
    var check = unconfirmed.poll();
    if (check != null) {
      byId.put(id, check);
      created.countDown();
    }
  }

  private void onEvent(WatchDeliveryCheck check, Event event, long now) {
    var value = event.getKv().getValue();
    if (event.getType() != Event.EventType.PUT
        || value.size() < TimestampedPutOperation.STAMP_BYTES) {
      stats.recordFailure("FOREIGN_EVENT");
      return;
    }
    check.onEvent(TimestampedPutOperation.sequenceNumber(value));
    long size = event.getKv().getKey().size() + (long) value.size();
    stats.recordSuccess(now - TimestampedPutOperation.sentAt(value), size, now <= roundEndNanos);
  }

  @Override
  public synchronized void onClose(Status status, Metadata trailers) {
    if (!finished) {
      stats.recordFailure(status.isOk() ? "WATCH_CANCELED" : status.getCode().name());
    }
  }

  @Override
  public void close() {
    finish(0);
    call.cancel("the round is over", null);
  }
}
