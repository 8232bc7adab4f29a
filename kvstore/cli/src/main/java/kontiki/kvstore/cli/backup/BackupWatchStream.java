package kontiki.kvstore.cli.backup;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchProgressRequest;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import org.jspecify.annotations.Nullable;

/** A watch on all keys over a single connection. Not thread-safe. */
final class BackupWatchStream implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  /** Responses that arrive within this time are written to disk as one batch. */
  private static final long BATCH_WAIT_MILLIS = 2;

  private static final int MAX_BATCH_BYTES = 4 << 20;

  /** An update received from the store. */
  sealed interface Update {
    /** A batch of events, in order. If it is unfinished, the next continues its last revision. */
    record Changes(List<Event> events, boolean unfinished) implements Update {}

    /** Nothing arrived before the timeout. */
    record Idle() implements Update {}

    /** A progress notification: all events up to this revision have been delivered. */
    record Progress(long revision) implements Update {}

    /** The requested revision has been compacted. The history before this revision is gone. */
    record Compacted(long revision) implements Update {}
  }

  private final BlockingClientCall<WatchRequest, WatchResponse> stream;

  /** A response that was read while batching events, and is returned after that batch. */
  private @Nullable WatchResponse pending;

  /**
   * @param revision the first revision to watch, at least 1
   */
  BackupWatchStream(Channel channel, long revision) throws StatusException, InterruptedException {
    var metadata = new Metadata();
    metadata.put(HAS_LEADER, "true");
    stream =
        WatchGrpc.newBlockingV2Stub(channel)
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata))
            .watch();
    stream.write(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(KeyRange.all().key())
                    .setRangeEnd(KeyRange.all().end())
                    .setStartRevision(revision)
                    .setFragment(true))
            .build());
  }

  /** Requests a progress notification, which arrives as {@link Update.Progress}. */
  void requestProgress() throws StatusException, InterruptedException {
    stream.write(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /**
   * Returns the next update.
   *
   * @throws StatusException if the connection is lost or the store cancels the watch
   */
  Update next(long timeoutMillis) throws StatusException, InterruptedException {
    WatchResponse first = read(timeoutMillis);
    if (first == null) {
      return new Update.Idle();
    }
    if (first.getEventsCount() == 0) {
      return withoutEvents(first);
    }
    List<Event> events = new ArrayList<>(first.getEventsList());
    boolean unfinished = first.getFragment();
    int bytes = first.getSerializedSize();
    while (bytes < MAX_BATCH_BYTES) {
      WatchResponse more = read(BATCH_WAIT_MILLIS);
      if (more == null) {
        break;
      }
      if (more.getEventsCount() == 0) {
        pending = more;
        break;
      }
      events.addAll(more.getEventsList());
      unfinished = more.getFragment();
      bytes += more.getSerializedSize();
    }
    return new Update.Changes(events, unfinished);
  }

  private static Update withoutEvents(WatchResponse response) throws StatusException {
    if (response.getCanceled()) {
      if (response.getCompactRevision() > 0) {
        return new Update.Compacted(response.getCompactRevision());
      }
      throw Status.CANCELLED
          .withDescription("the store canceled the watch: " + response.getCancelReason())
          .asException();
    }
    return response.getCreated()
        ? new Update.Idle()
        : new Update.Progress(response.getHeader().getRevision());
  }

  private @Nullable WatchResponse read(long timeoutMillis)
      throws StatusException, InterruptedException {
    WatchResponse next = pending;
    if (next != null) {
      pending = null;
      return next;
    }
    try {
      next = stream.read(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return null;
    }
    if (next == null) {
      throw Status.UNAVAILABLE.withDescription("the store closed the watch").asException();
    }
    return next;
  }

  @Override
  public void close() {
    stream.cancel("watch closed", null);
  }
}
