package kontiki.kvstore.server.simulation;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import kontiki.kvstore.api.pb.EncodedWatchResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.mvcc.Change;
import kontiki.kvstore.server.watch.ServerWatchStream;
import kontiki.kvstore.server.watch.WatchSink;
import org.jspecify.annotations.Nullable;

/** A watch stream that compares every response with the history. */
final class SimulatedWatchClient implements WatchSink {
  /** A watch of the keys that start with one byte. */
  private final class Subscription {
    private final byte prefix;
    private long start;
    private long reached;
    private int position;

    Subscription(byte prefix, long start) {
      this.prefix = prefix;
      this.start = start;
    }

    @Nullable Change expected() {
      for (; position < safety.changes.size(); position++) {
        Change change = safety.changes.get(position);
        if (change.key().byteAt(0) == prefix && change.revision().main() >= start) {
          return change;
        }
      }
      return null;
    }

    void reach(long revision) {
      Change next = expected();
      clock.check(
          next == null || next.revision().main() > revision,
          "a watch passed an event that it did not get");
      clock.check(revision >= reached, "a watch moved backwards");
      reached = revision;
    }
  }

  final SimulatedMember member;
  private final SimulationClock clock;
  private final SafetyChecker safety;
  private final ServerWatchStream stream;
  private final Map<Long, Subscription> requested = new TreeMap<>();
  private final Map<Long, Subscription> created = new TreeMap<>();
  private long lastId;
  private int stalls;
  private boolean closed;

  SimulatedWatchClient(SimulatedMember member, SafetyChecker safety) {
    this.member = member;
    this.clock = member.process.clock;
    this.safety = safety;
    this.stream = member.hub.open(this);
    // Many watchers make the hub deliver on its own thread.
    for (int i = clock.chance(10) ? 20 : 1; i > 0; i--) {
      create();
    }
  }

  void act() {
    switch (clock.random.nextInt(10)) {
      case 0, 1, 2 -> create();
      case 3, 4 -> member.hub.progress(stream);
      case 5 -> member.hub.cancel(stream, 1 + clock.random.nextLong(lastId));
      case 6 -> {
        closed = true;
        member.hub.close(stream);
      }
      default -> {
        stalls++;
        member.process.after(
            clock.upToMillis(SimulatedNetwork.MAX_DELAY_MILLIS),
            () -> {
              stalls--;
              member.hub.ready(stream);
            });
      }
    }
  }

  boolean isOpen() {
    return !closed && member.process.isAlive();
  }

  boolean hasAllEvents() {
    return requested.isEmpty()
        && created.values().stream().allMatch(watch -> watch.expected() == null);
  }

  private void create() {
    byte prefix = (byte) clock.random.nextInt('a', 'c');
    long start = clock.chance(40) ? 0 : 1 + clock.random.nextLong(safety.revision() + 3);
    requested.put(++lastId, new Subscription(prefix, start));
    member.hub.create(
        stream,
        WatchCreateRequest.newBuilder()
            .setWatchId(lastId)
            .setKey(ByteString.copyFrom(new byte[] {prefix}))
            .setRangeEnd(ByteString.copyFrom(new byte[] {(byte) (prefix + 1)}))
            .setStartRevision(start)
            .setProgressNotify(true)
            .build());
  }

  @Override
  public boolean ready() {
    return stalls == 0;
  }

  @Override
  public void send(MessageLite response) {
    if (response instanceof EncodedWatchResponse events) {
      onEvents(events);
    } else {
      onResponse((WatchResponse) response);
    }
  }

  private void onEvents(EncodedWatchResponse response) {
    clock.trace(
        "%d sends events: watch=%d count=%d",
        member.id, response.getWatchId(), response.getEventsCount());
    Subscription watch =
        Objects.requireNonNull(created.get(response.getWatchId()), "events for no watch");
    long revision = 0;
    for (ByteString event : response.getEventsList()) {
      Change expected = watch.expected();
      if (expected == null || !expected.event(false).equals(event)) {
        clock.check(false, "a watch event is missing, repeated or out of order");
        return;
      }
      revision = expected.revision().main();
      watch.position++;
    }
    watch.reach(revision);
    safety.count("watch responses");
  }

  private void onResponse(WatchResponse response) {
    long id = response.getWatchId();
    long revision = response.getHeader().getRevision();
    if (response.getCreated()) {
      Subscription watch = requested.remove(id);
      watch.start = watch.start == 0 ? revision + 1 : watch.start;
      created.put(id, watch);
    } else if (response.getCanceled()) {
      Subscription watch = created.remove(id);
      long compacted = response.getCompactRevision();
      clock.check(
          compacted == 0 || compacted > Math.max(watch.start, watch.reached + 1),
          "a watch was canceled although its revision is not compacted");
    } else if (id < 0) {
      created.values().forEach(watch -> watch.reach(revision));
    } else {
      created.get(id).reach(revision);
    }
  }

  @Override
  public void end(Status status) {
    clock.check(false, "a watch stream was closed: " + status);
  }
}
