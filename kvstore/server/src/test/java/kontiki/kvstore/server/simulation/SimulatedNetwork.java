package kontiki.kvstore.server.simulation;

import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Carries requests and responses between members. Without faults, each link keeps their order. With
 * faults it is worse than TCP: it loses, duplicates and delays single messages, even past a
 * restart.
 */
final class SimulatedNetwork {
  static final long MAX_DELAY_MILLIS = 600;

  // Shared, because stack traces would take most of the time.
  private final Exception refused = new CompletionException(new ConnectException());
  private final Exception closed = new CompletionException(new ClosedChannelException());

  private final class Link {
    private boolean open;
    private long cutUntil;
    private long lastArrival;

    /** Returns false if the connection breaks. The message may still arrive then. */
    boolean transmit(Runnable arrival) {
      if (clock.now() < cutUntil || clock.chance(faultPercent)) {
        return false;
      }
      if (clock.chance(faultPercent)) {
        clock.after(longDelay(), arrival);
        if (clock.chance(50)) {
          return clock.chance(50);
        }
      }
      lastArrival = Math.max(lastArrival, clock.now() + clock.upToMillis(1));
      clock.after(lastArrival - clock.now(), arrival);
      return true;
    }
  }

  final List<SimulatedMember> members = new ArrayList<>();
  private final Map<Long, Link> links = new HashMap<>();
  private final SimulationClock clock;
  private int faultPercent;

  SimulatedNetwork(SimulationClock clock) {
    this.clock = clock;
  }

  SimulatedMember member(long id) {
    return members.get((int) id - 1);
  }

  void setFaultPercent(int percent) {
    faultPercent = percent;
  }

  /** Drops the messages of one direction. */
  void cut(long from, long to, long nanos) {
    link(from, to).cutUntil = clock.now() + nanos;
  }

  boolean isOpen(long from, long to) {
    return link(from, to).open;
  }

  void sendOneWay(long from, long to, Consumer<SimulatedMember> handler) {
    var _ = link(from, to).transmit(() -> deliver(to, handler));
  }

  /** Like a peer connection, fails with a {@link ConnectException} only if nothing was sent. */
  <T> CompletableFuture<T> call(
      long from, long to, Function<SimulatedMember, CompletableFuture<T>> handler) {
    SimulatedProcess caller = member(from).process;
    SimulatedProcess callee = member(to).process;
    Link link = link(from, to);
    CompletableFuture<T> response = new CompletableFuture<>();
    if (!link.open && (!callee.isAlive() || clock.now() < link.cutUntil)) {
      caller.after(clock.upToMillis(20), () -> response.completeExceptionally(refused));
      return response;
    }
    link.open = true;
    Runnable disconnect =
        () -> {
          if (!response.isDone()) {
            link.open = false;
            response.completeExceptionally(closed);
          }
        };
    Consumer<T> respond =
        value -> {
          if (!link(to, from).transmit(() -> caller.run(() -> response.complete(value)))) {
            caller.after(longDelay(), disconnect);
          }
        };
    boolean sent =
        link.transmit(() ->
            deliver(to, member -> clock.checkSucceeds(handler.apply(member).thenAccept(respond))));
    caller.after(
        sent && callee.isAlive() && !clock.chance(faultPercent)
            ? MAX_DELAY_MILLIS * SimulationClock.MILLISECOND
            : longDelay(),
        disconnect);
    return response;
  }

  private void deliver(long to, Consumer<SimulatedMember> handler) {
    SimulatedMember member = member(to);
    member.process.run(() -> handler.accept(member));
  }

  private long longDelay() {
    return clock.upToMillis(clock.chance(60) ? 20 : MAX_DELAY_MILLIS);
  }

  private Link link(long from, long to) {
    return links.computeIfAbsent(from * 16 + to, _ -> new Link());
  }
}
