package kontiki.kvstore.api;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.pb.Event;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchProgressRequest;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * A watch that resumes after connection loss without missing or repeating events. It keeps
 * reconnecting until a server is reachable.
 *
 * <p>A dedicated virtual thread reads the stream and calls the listener. Fragments are reassembled
 * before delivery. {@link #close} may be called from any thread, including the listener's.
 */
public final class KvWatch implements AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final WatchCreateRequest request;
  private final WatchListener listener;
  private final RetryPolicy retries;
  private final List<Event> fragments = new ArrayList<>();
  private volatile boolean closed;
  private volatile @Nullable BlockingClientCall<WatchRequest, WatchResponse> call;
  private @Nullable Thread thread;
  private long nextRevision;
  private int failures;
  private boolean needsFragments;

  private KvWatch(
      Channel channel, WatchCreateRequest request, WatchListener listener, RetryPolicy retries) {
    Metadata metadata = new Metadata();
    metadata.put(HAS_LEADER, "true");
    this.channel =
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
    this.request = request;
    this.listener = listener;
    this.retries = retries;
    this.nextRevision = request.getStartRevision();
  }

  /** Like {@link KvClient#watch}, but on the caller's channel, which must outlive the watch. */
  public static KvWatch start(
      Channel channel, WatchCreateRequest request, WatchListener listener, RetryPolicy retries) {
    KvWatch watch = new KvWatch(channel, request, listener, retries);
    watch.thread = Thread.ofVirtual().name("kv-watch").start(watch::run);
    return watch;
  }

  /** Requests a progress notification, which is delivered to {@link WatchListener#onProgress}. */
  public void requestProgress() {
    BlockingClientCall<WatchRequest, WatchResponse> current = call;
    if (current == null) {
      return;
    }
    try {
      current.write(
          WatchRequest.newBuilder()
              .setProgressRequest(WatchProgressRequest.getDefaultInstance())
              .build());
    } catch (StatusException e) {
      // The reader thread sees the same failure and reconnects.
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Cancels the watch. A listener call in progress completes, and no further calls follow. */
  @Override
  public void close() {
    closed = true;
    BlockingClientCall<WatchRequest, WatchResponse> current = call;
    if (current != null) {
      current.cancel("watch closed", null);
    }
    Thread running = thread;
    if (running != null && running != Thread.currentThread()) {
      running.interrupt();
    }
  }

  private void run() {
    while (!closed) {
      Status status;
      try {
        status = readOneStream();
      } catch (InterruptedException e) {
        return;
      }
      if (status.isOk() || closed) {
        return;
      }
      failures++;
      if (!resumable(status)) {
        listener.onEnd(status);
        return;
      }
      try {
        Thread.sleep(retries.delayAfter(failures));
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Returns OK if the watch has finished, or else the status that broke the stream. */
  private Status readOneStream() throws InterruptedException {
    BlockingClientCall<WatchRequest, WatchResponse> stream =
        WatchGrpc.newBlockingV2Stub(channel).watch();
    call = stream;
    fragments.clear();
    try {
      var create = request.toBuilder().setStartRevision(nextRevision);
      create.setFragment(request.getFragment() || needsFragments);
      stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
      while (!closed) {
        WatchResponse response = stream.read();
        if (response == null) {
          return Status.UNAVAILABLE.withDescription("the server closed the watch stream");
        }
        failures = 0;
        // Fragments are requested only when needed, because etcd is slow to split a large response.
        if (response.getCancelReason().equals(EtcdError.REVISION_TOO_LARGE.message())) {
          needsFragments = true;
          return Status.UNAVAILABLE.withDescription(response.getCancelReason());
        }
        if (handle(response)) {
          return Status.OK;
        }
      }
      return Status.OK;
    } catch (StatusException e) {
      return e.getStatus();
    } finally {
      stream.cancel("watch stream abandoned", null);
    }
  }

  /** Returns true if the watch has finished. */
  private boolean handle(WatchResponse response) {
    long revision = response.getHeader().getRevision();
    if (response.getCanceled()) {
      if (response.getCompactRevision() > 0) {
        listener.onCompacted(response.getCompactRevision());
      } else {
        listener.onEnd(Status.CANCELLED.withDescription(response.getCancelReason()));
      }
      return true;
    }
    if (response.getCreated()) {
      // Pin a watch of the current revision to a fixed one, so that reconnecting misses no events.
      nextRevision = nextRevision == 0 ? revision + 1 : nextRevision;
      listener.onCreated(revision);
      return false;
    }
    if (response.getEventsCount() == 0 && !response.getFragment() && fragments.isEmpty()) {
      nextRevision = Math.max(nextRevision, revision + 1);
      listener.onProgress(revision);
      return false;
    }
    deliver(response, revision);
    return false;
  }

  private void deliver(WatchResponse response, long revision) {
    List<Event> events = response.getEventsList();
    if (response.getFragment() || !fragments.isEmpty()) {
      fragments.addAll(events);
      if (response.getFragment()) {
        return;
      }
      events = List.copyOf(fragments);
      fragments.clear();
    }
    long last = events.getLast().getKv().getModRevision();
    listener.onEvents(events, revision);
    nextRevision = last + 1;
  }

  private static boolean resumable(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, INTERNAL, UNKNOWN, CANCELLED, RESOURCE_EXHAUSTED, ABORTED -> true;
      case OK,
          INVALID_ARGUMENT,
          DEADLINE_EXCEEDED,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          DATA_LOSS,
          UNAUTHENTICATED ->
          false;
    };
  }
}
