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
 * thread. Sending is thread-safe and never blocks: responses that the client cannot receive yet
 * wait in a bounded buffer.
 */
public final class WatchStream {
  private final WatchSink sink;
  private final WatchLimits limits;
  private final AtomicLong bufferedByAll;
  private final LongAdder sentEvents;
  private final TreeMap<Long, Watcher> watchers = new TreeMap<>();
  private final ArrayDeque<MessageLite> buffer = new ArrayDeque<>();
  private long buffered;
  private long nextId;
  private boolean ended;
  private boolean progressWanted;

  /**
   * @param bufferedByAll bytes buffered by all streams
   * @param sentEvents counts the events sent by all streams
   */
  WatchStream(WatchSink sink, WatchLimits limits, AtomicLong bufferedByAll, LongAdder sentEvents) {
    this.sentEvents = sentEvents;
    this.sink = sink;
    this.limits = limits;
    this.bufferedByAll = bufferedByAll;
  }

  TreeMap<Long, Watcher> watchers() {
    return watchers;
  }

  /** Returns an unused watch ID, starting from 0. */
  long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  boolean progressWanted() {
    return progressWanted;
  }

  void progressWanted(boolean wanted) {
    progressWanted = wanted;
  }

  /**
   * Returns whether more events may be sent: the client is ready, or both the stream's buffer and
   * the total are below their limits. If not, {@link #drain} is called once the client is ready.
   */
  synchronized boolean hasRoom() {
    boolean buffers =
        buffered < limits.streamBufferBytes() && bufferedByAll.get() < limits.buffersBytes();
    return !ended && (buffers || (buffer.isEmpty() && sink.ready()));
  }

  synchronized boolean ended() {
    return ended;
  }

  synchronized void send(MessageLite response) {
    if (ended) {
      return;
    }
    if (buffer.isEmpty() && sink.ready()) {
      sink.send(response);
      return;
    }
    buffer.add(response);
    buffered(response.getSerializedSize());
  }

  /** Sends buffered responses while the client is ready. */
  synchronized void drain() {
    while (!ended && !buffer.isEmpty() && sink.ready()) {
      MessageLite response = buffer.remove();
      buffered(-response.getSerializedSize());
      sink.send(response);
    }
  }

  synchronized void end(Status status) {
    if (!ended) {
      gone();
      sink.end(status);
    }
  }

  /** Marks the stream closed and drops its buffer; nothing more can be sent. */
  synchronized void gone() {
    ended = true;
    buffer.clear();
    buffered(-buffered);
  }

  private void buffered(long more) {
    buffered += more;
    bufferedByAll.addAndGet(more);
  }

  /**
   * Sends the events of whole revisions, in one response or in fragments if the watcher requested
   * them.
   */
  void sendEvents(
      Watcher watcher, List<ByteString> events, ResponseHeader header, int fragmentBytes) {
    sentEvents.add(events.size());
    if (!watcher.fragments()) {
      send(response(watcher, events, header).build());
      return;
    }
    int size = 0;
    List<ByteString> piece = new ArrayList<>();
    for (ByteString event : events) {
      int eventSize = event.size();
      if (!piece.isEmpty() && size + eventSize >= fragmentBytes) {
        send(response(watcher, piece, header).setFragment(true).build());
        piece.clear();
        size = 0;
      }
      piece.add(event);
      size += eventSize;
    }
    send(response(watcher, piece, header).build());
  }

  private static EncodedWatchResponse.Builder response(
      Watcher watcher, List<ByteString> events, ResponseHeader header) {
    return EncodedWatchResponse.newBuilder()
        .setHeader(header)
        .setWatchId(watcher.id())
        .addAllEvents(events);
  }
}
