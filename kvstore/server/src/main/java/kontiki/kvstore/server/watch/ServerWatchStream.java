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
  private long buffered;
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

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized void send(MessageLite response) {
    if (closed) {
      return;
    }
    if (buffer.isEmpty() && sink.ready()) {
      sink.send(response);
      return;
    }
    buffer.add(response);
    addBuffered(response.getSerializedSize());
  }

  /** Sends buffered responses while the client is ready. */
  synchronized void drain() {
    while (!closed && !buffer.isEmpty() && sink.ready()) {
      MessageLite response = buffer.remove();
      addBuffered(-response.getSerializedSize());
      sink.send(response);
    }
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
    addBuffered(-buffered);
  }

  private void addBuffered(long delta) {
    buffered += delta;
    totalBuffered.addAndGet(delta);
  }

  /** Sends whole revisions, in one response or in fragments if the watcher requested them. */
  void sendEvents(
      Watcher watcher, List<ByteString> events, ResponseHeader header, int fragmentBytes) {
    sentEvents.add(events.size());
    if (!watcher.fragments()) {
      send(response(watcher, events, header).build());
      return;
    }
    int size = 0;
    List<ByteString> fragment = new ArrayList<>();
    for (ByteString event : events) {
      int eventSize = event.size();
      if (!fragment.isEmpty() && size + eventSize >= fragmentBytes) {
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
