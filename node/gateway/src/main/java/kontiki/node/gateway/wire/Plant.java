package kontiki.node.gateway.wire;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The state that all connections of a gateway share. Each event loop has its own backend
 * connections, so that an exchange stays on one event loop. Thread-safe.
 */
final class Plant {
  private final Limits limits;
  private final Meters meters;
  private final PodContexts contexts = new PodContexts();
  private final NameResolver resolver = new NameResolver();
  private final PasswordChecker passwords = new PasswordChecker();
  private final Map<EventLoop, Upstreams> upstreams = new ConcurrentHashMap<>();

  Plant(Limits limits, Meters meters) {
    this.limits = limits;
    this.meters = meters;
  }

  Limits limits() {
    return limits;
  }

  Meters meters() {
    return meters;
  }

  /** Returns a random number for choosing between weighted backends. */
  int lot() {
    return ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
  }

  /** Returns the backend connection pool of an event loop. */
  Upstreams upstreams(EventLoop loop) {
    return upstreams.computeIfAbsent(loop, own -> new Upstreams(own, limits, contexts, resolver));
  }

  PasswordChecker passwords() {
    return passwords;
  }

  void close() {
    upstreams.values().forEach(Upstreams::close);
    resolver.close();
    passwords.close();
  }
}
