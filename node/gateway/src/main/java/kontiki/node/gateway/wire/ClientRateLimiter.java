package kontiki.node.gateway.wire;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import kontiki.node.gateway.route.RateLimit;
import kontiki.orchestrator.client.Store;

/**
 * Enforces rate limits with a leaky bucket for each Ingress and client address. Each gateway counts
 * only its own requests, as each replica of ingress-nginx does. When too many clients are known,
 * the namespace that has the most forgets its least recent one. Thread-safe.
 */
final class ClientRateLimiter {
  static final int MAX_CLIENTS = 50_000;

  private record Key(String ingress, InetAddress address) {}

  /** The levels are requests that have not drained yet. */
  private static final class Usage {
    final AtomicInteger inProgress = new AtomicInteger();
    double secondLevel;
    double minuteLevel;
    long updatedNanos;
  }

  private final Map<String, LinkedHashMap<Key, Usage>> namespaces = new HashMap<>();
  private int clients;

  /** Returns what to run once when the request is over, or empty if it must be rejected. */
  synchronized Optional<Runnable> admit(
      RateLimit limit, InetAddress address, LongSupplier nanoClock) {
    long nowNanos = nanoClock.getAsLong();
    Usage usage = usage(new Key(limit.ingress(), address));
    double seconds = Math.max(0, nowNanos - usage.updatedNanos) / 1e9;
    usage.updatedNanos = nowNanos;
    usage.secondLevel = Math.max(0, usage.secondLevel - seconds * limit.perSecond());
    usage.minuteLevel = Math.max(0, usage.minuteLevel - seconds * limit.perMinute() / 60);
    if (isFull(usage.secondLevel, limit.perSecond(), limit.burstFactor())
        || isFull(usage.minuteLevel, limit.perMinute(), limit.burstFactor())
        || (limit.concurrent() > 0 && usage.inProgress.get() >= limit.concurrent())) {
      return Optional.empty();
    }
    usage.secondLevel = limit.perSecond() == 0 ? 0 : usage.secondLevel + 1;
    usage.minuteLevel = limit.perMinute() == 0 ? 0 : usage.minuteLevel + 1;
    usage.inProgress.incrementAndGet();
    return Optional.of(usage.inProgress::decrementAndGet);
  }

  private static boolean isFull(double level, int rate, int burstFactor) {
    return rate > 0 && level > (double) rate * burstFactor;
  }

  private Usage usage(Key key) {
    LinkedHashMap<Key, Usage> known =
        namespaces.computeIfAbsent(
            Store.namespaceOf(key.ingress), _ -> new LinkedHashMap<>(16, 0.75f, true));
    Usage usage = known.get(key);
    if (usage == null) {
      usage = new Usage();
      known.put(key, usage);
      if (clients < MAX_CLIENTS) {
        clients++;
      } else {
        Collections.max(namespaces.values(), Comparator.comparingInt(Map::size)).pollFirstEntry();
        namespaces.values().removeIf(Map::isEmpty);
      }
    }
    return usage;
  }
}
