package kontiki.node.proxy;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the parts of the proxy, each when what it follows from has changed, when it has failed, and
 * from time to time. One that fails never holds back the others. They run on the thread that calls
 * {@link #run}; any thread may tell of changes, and ask how it goes.
 */
final class ProxyLoop {
  /** After a burst, changes start a round at most this often: many are one round then. */
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

  private static final Duration BURST = SHORTEST_INTERVAL.multipliedBy(10);

  /** So often it is looked whether a part's time has come. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** So often the kernel is compared with what was written, even if nothing has changed. */
  private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(60);

  /** A round takes seconds at most, because every program has a deadline: after this it hangs. */
  static final Duration HANGS_AFTER = VERIFY_INTERVAL.multipliedBy(5);

  private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(ProxyLoop.class);

  /** In the order in which they run: pods start with the network, and packets come last. */
  enum Part {
    RULES,
    DNS,
    POLICIES,
    NETWORK,
    BALANCERS
  }

  /** What carries a part out. */
  interface Step {
    /** Makes the kernel what the cluster wants; with {@code verifies}, trusts nothing in it. */
    void run(Part part, boolean verifies) throws IOException;
  }

  private record Failure(String reason, long sinceNanos) {}

  private final Step step;
  private final LongSupplier nanos;
  private final Semaphore wake = new Semaphore(0);
  private final Set<Part> changed = ConcurrentHashMap.newKeySet();
  private final Map<Part, Failure> failures = new ConcurrentSkipListMap<>();
  private final Map<Part, Long> dueNanos = new EnumMap<>(Part.class);
  private volatile @Nullable Long turnedNanos;

  ProxyLoop(Step step, LongSupplier nanos) {
    this.step = step;
    this.nanos = nanos;
    for (Part part : Part.values()) {
      changed.add(part);
      failures.put(part, new Failure("nothing was applied yet", nanos.getAsLong()));
    }
  }

  /** Says that these have something to do; never blocks, and many calls are one. */
  void changed(Part... parts) {
    if (changed.addAll(List.of(parts))) {
      wake.release();
    }
  }

  /** Runs until its thread is interrupted. */
  void run() throws InterruptedException {
    long paidNanos = nanos.getAsLong();
    while (true) {
      wake.drainPermits();
      round();
      if (wake.tryAcquire(TICK.toNanos(), TimeUnit.NANOSECONDS)) {
        long now = nanos.getAsLong();
        long owed = Math.max(paidNanos - now, 0);
        paidNanos = now + owed + SHORTEST_INTERVAL.toNanos();
        TimeUnit.NANOSECONDS.sleep(owed - BURST.toNanos());
      }
    }
  }

  /** Runs the parts that have something to do. */
  void round() {
    turnedNanos = nanos.getAsLong();
    for (Part part : Part.values()) {
      Long due = dueNanos.get(part);
      boolean isDue = due != null && nanos.getAsLong() - due >= 0;
      if (changed.remove(part) || isDue) {
        attempt(part, isDue);
      }
    }
  }

  private void attempt(Part part, boolean isDue) {
    try {
      step.run(part, isDue);
      if (failures.remove(part) != null || isDue) {
        // Nobody tells when the certificate of the tunnel is renewed, or a plugin installed.
        Duration rest = part == Part.NETWORK ? TICK : VERIFY_INTERVAL;
        dueNanos.put(part, nanos.getAsLong() + rest.toNanos());
      }
    } catch (IOException | RuntimeException failure) {
      String what = part.name().toLowerCase(Locale.ROOT);
      LOG.error("{} failed, will be tried again: {}", what, failure.getMessage());
      long now = nanos.getAsLong();
      Failure before = failures.get(part);
      long since = before == null || !dueNanos.containsKey(part) ? now : before.sinceNanos();
      failures.put(part, new Failure(what + ": " + failure.getMessage(), since));
      dueNanos.put(
          part, now + Math.clamp((now - since) / 2, TICK.toNanos(), LONGEST_RETRY.toNanos()));
    }
  }

  /** Why the loop will not go on by itself; empty if it will. */
  Optional<String> stuck() {
    Long turned = turnedNanos;
    if (turned == null) {
      return Optional.empty();
    }
    Duration since = Duration.ofNanos(nanos.getAsLong() - turned);
    return since.compareTo(HANGS_AFTER) > 0
        ? Optional.of("no round for " + since.toSeconds() + " s")
        : Optional.empty();
  }

  /** Why the kernel is not as the cluster wants it; empty if it is. */
  Optional<String> behind() {
    return failures.values().stream().findFirst().map(Failure::reason);
  }

  /** Whether the rules of services follow the cluster, but for a failure that may yet pass. */
  boolean leadsServices() {
    Failure failure = failures.get(Part.RULES);
    return stuck().isEmpty()
        && (failure == null
            || nanos.getAsLong() - failure.sinceNanos() < VERIFY_INTERVAL.toNanos());
  }
}
