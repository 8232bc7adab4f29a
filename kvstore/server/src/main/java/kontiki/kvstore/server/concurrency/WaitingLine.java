package kontiki.kvstore.server.concurrency;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.StatusRuntimeException;
import java.util.List;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.KeyValue;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.api.pb.TxnResponse;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.watch.WatchHub;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of keys under one prefix, ordered by create revision; the oldest key holds the lock or
 * leadership. Each waiter watches its own key and its predecessor's, so a deletion wakes one
 * waiter. Keys use the {@code NAME/LEASE-IN-HEX} format of etcd's {@code concurrency} package, so
 * its clients can share a queue with these RPCs. Thread-safe.
 */
final class WaitingLine {
  private static final Logger LOG = LoggerFactory.getLogger(WaitingLine.class);

  /**
   * An entry in the queue.
   *
   * @param created the key's create revision
   */
  record Place(ByteString prefix, ByteString key, long created) {}

  private final LocalStore store;
  private final WatchHub hub;

  WaitingLine(LocalStore store, WatchHub hub) {
    this.store = store;
    this.hub = hub;
  }

  static ByteString prefix(ByteString name) {
    return name.concat(ByteString.copyFromUtf8("/"));
  }

  /** Returns the key for a lease. As in Go's hex format, a negative ID gets a minus sign. */
  static ByteString key(ByteString prefix, long lease) {
    String digits = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
    return prefix.concat(ByteString.copyFromUtf8(digits));
  }

  /**
   * Waits until the waiter is at the head of the queue.
   *
   * @return the header of the read that found it there; null if its key is gone because the lease
   *     expired or the key was deleted
   */
  @Nullable ResponseHeader awaitTurn(Place mine, WaitingCall call) {
    while (true) {
      call.requireClient();
      TxnResponse seen =
          store.txn(
              TxnRequest.newBuilder()
                  .addCompare(LocalStore.created(mine.key, mine.created))
                  .addSuccess(LocalStore.get(LocalStore.lastBefore(mine.prefix, mine.created))));
      if (!seen.getSucceeded()) {
        return null;
      }
      List<KeyValue> before = seen.getResponses(0).getResponseRange().getKvsList();
      if (before.isEmpty()) {
        return seen.getHeader();
      }
      long next = seen.getHeader().getRevision() + 1;
      try (WatchFeed feed =
          new WatchFeed(hub)
              .with(before.getFirst().getKey(), ByteString.EMPTY, next)
              .with(mine.key, ByteString.EMPTY, next)) {
        WatchResponse news = feed.next(call);
        while (!worthALook(news)) {
          news = feed.next(call);
        }
      }
    }
  }

  /** Deletes the key of a waiter that gave up. If that fails, the key expires with its lease. */
  void leave(Place mine) {
    try {
      var unused = store.deleteCreatedAt(mine.key, mine.created);
    } catch (StatusRuntimeException e) {
      LOG.warn(
          "failed to delete a waiter's key key={} reason={}",
          TextFormat.escapeBytes(mine.key),
          e.getMessage());
    }
  }

  static RangeRequest.Builder one(ByteString key) {
    return RangeRequest.newBuilder().setKey(key);
  }

  /** Returns whether a key was deleted or the watch was canceled by a compaction. */
  private static boolean worthALook(WatchResponse news) {
    return news.getCanceled()
        || news.getEventsList().stream().anyMatch(e -> e.getType() == Event.EventType.DELETE);
  }
}
