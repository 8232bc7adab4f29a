package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import kontiki.kvstore.api.pb.EncodedWatchResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import org.jspecify.annotations.Nullable;

/**
 * The watchers and pending responses of one client stream. The watcher map is confined to the hub's
 * tasks. Sending is thread-safe and never blocks: responses that the client cannot receive yet wait
 * in a bounded buffer.
 */
public final class ServerWatchStream {
  private final WatchSink sink;
  private final WatchLimits limits;
  private final AtomicLong totalBuffered;
  private final LongAdder sentEvents;
  private final TreeMap<Long, Watcher> watchers = new TreeMap<>();
  private final ArrayDeque<MessageLite> buffer = new ArrayDeque<>();
  // Clients expect the fragments of a revision in a row, so other responses wait for the last one.
  private final List<MessageLite> afterFragments = new ArrayList<>();
  private @Nullable Watcher inFragments;
  private long buffered;
  // What the transport has accepted but not sent yet.
  private long inTransport;
  private long nextId;
  private boolean closed;
  private boolean progressRequested;

  /**
   * @param totalBuffered bytes buffered by all streams
   * @param sentEvents counts the events sent by all streams
   */
  ServerWatchStream(
      WatchSink sink, WatchLimits limits, AtomicLong totalBuffered, LongAdder sentEvents) {
    this.sentEvents = sentEvents;
    this.sink = sink;
    this.limits = limits;
    this.totalBuffered = totalBuffered;
  }

  WatchSink sink() {
    return sink;
  }

  TreeMap<Long, Watcher> watchers() {
    return watchers;
  }

  /** Returns an unused watch ID, starting from 0. */
  long nextFreeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  boolean progressRequested() {
    return progressRequested;
  }

  void progressRequested(boolean requested) {
    progressRequested = requested;
  }

  /**
   * Returns whether more events may be sent: the client is ready, or both the stream's buffer and
   * the total are below their limits. If not, {@link #drain} is called once the client is ready.
   */
  synchronized boolean hasCapacity() {
    boolean belowLimits =
        buffered < limits.streamBufferBytes() && totalBuffered.get() < limits.totalBufferBytes();
    return !closed && (belowLimits || (buffer.isEmpty() && sink.ready()));
  }

  /** Like {@link #hasCapacity()}, but false while another watcher is being sent fragments. */
  synchronized boolean hasCapacity(Watcher watcher) {
    return (inFragments == null || inFragments == watcher) && hasCapacity();
  }

  /**
   * Returns whether the events of a revision are too large for one response. If the watcher has not
   * requested fragments, that is so only if they also exceed the free memory for responses.
   */
  boolean isTooLarge(Watcher watcher, EventBatch batch) {
    return batch.bytes() > limits.fragmentBytes()
        && (watcher.fragments() || batch.heapBytes() > freeBytes());
  }

  /** Returns the memory for responses that no stream uses now. */
  long freeBytes() {
    return limits.totalBufferBytes() - totalBuffered.get();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized void send(MessageLite response) {
    if (closed) {
      return;
    }
    if (inFragments == null) {
      enqueue(response);
    } else {
      afterFragments.add(response);
      addBuffered(response.getSerializedSize());
    }
  }

  /** Sends a watcher's last response, which makes the client drop any incomplete revision. */
  synchronized void sendLast(Watcher watcher, MessageLite response) {
    if (inFragments == watcher) {
      enqueue(response);
      finishFragments();
    } else {
      send(response);
    }
  }

  /** Sends a part of a revision. The stream must have capacity for the watcher. */
  synchronized void sendFragment(
      Watcher watcher, List<ByteString> events, ResponseHeader header, boolean isLast) {
    if (watcher.canceled()) {
      return;
    }
    sentEvents.add(events.size());
    inFragments = watcher;
    enqueue(response(watcher, events, header).setFragment(!isLast).build());
    if (isLast) {
      finishFragments();
    }
  }

  private void finishFragments() {
    inFragments = null;
    buffer.addAll(afterFragments);
    afterFragments.clear();
    drain();
  }

  private void enqueue(MessageLite response) {
    if (closed) {
      return;
    }
    if (buffer.isEmpty() && sink.ready()) {
      transmit(response);
      return;
    }
    buffer.add(response);
    addBuffered(response.getSerializedSize());
  }

  /** Sends buffered responses while the client is ready. */
  synchronized void drain() {
    if (!closed && sink.ready()) {
      releaseTransport();
    }
    while (!closed && !buffer.isEmpty() && sink.ready()) {
      MessageLite response = buffer.remove();
      addBuffered(-response.getSerializedSize());
      transmit(response);
    }
  }

  private void transmit(MessageLite response) {
    sink.send(response);
    if (!sink.ready()) {
      inTransport += response.getSerializedSize();
      totalBuffered.addAndGet(response.getSerializedSize());
    }
  }

  private void releaseTransport() {
    totalBuffered.addAndGet(-inTransport);
    inTransport = 0;
  }

  synchronized void end(Status status) {
    if (!closed) {
      markClosed();
      sink.end(status);
    }
  }

  /** Marks the stream closed and drops its buffer; nothing more can be sent. */
  synchronized void markClosed() {
    closed = true;
    buffer.clear();
    afterFragments.clear();
    releaseTransport();
    addBuffered(-buffered);
  }

  private void addBuffered(long delta) {
    buffered += delta;
    totalBuffered.addAndGet(delta);
  }

  /** Sends whole revisions, in one response or in fragments if the watcher requested them. */
  synchronized void sendEvents(Watcher watcher, List<ByteString> events, ResponseHeader header) {
    if (watcher.canceled()) {
      return;
    }
    sentEvents.add(events.size());
    if (!watcher.fragments()) {
      send(response(watcher, events, header).build());
      return;
    }
    int size = 0;
    List<ByteString> fragment = new ArrayList<>();
    for (ByteString event : events) {
      int eventSize = event.size();
      if (!fragment.isEmpty() && size + eventSize >= limits.fragmentBytes()) {
        send(response(watcher, fragment, header).setFragment(true).build());
        fragment.clear();
        size = 0;
      }
      fragment.add(event);
      size += eventSize;
    }
    send(response(watcher, fragment, header).build());
  }

  private static EncodedWatchResponse.Builder response(
      Watcher watcher, List<ByteString> events, ResponseHeader header) {
    return EncodedWatchResponse.newBuilder()
        .setHeader(header)
        .setWatchId(watcher.id())
        .addAllEvents(events);
  }
}
