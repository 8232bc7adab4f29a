package kontiki.kvstore.server.watch;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/** The events for one response. Not thread-safe. */
final class EventBatch {
  /** The heap that an event needs besides its bytes. */
  private static final int OBJECT_BYTES = 48;

  private final List<ByteString> events = new ArrayList<>();
  private long bytes;

  void add(ByteString event) {
    events.add(event);
    bytes += event.size();
  }

  void addAll(EventBatch other) {
    events.addAll(other.events);
    bytes += other.bytes;
  }

  List<ByteString> events() {
    return events;
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  long heapBytes() {
    return bytes + (long) OBJECT_BYTES * events.size();
  }
}
