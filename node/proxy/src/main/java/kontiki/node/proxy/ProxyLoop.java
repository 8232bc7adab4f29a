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
 * Runs each stage of the proxy when its inputs change, after a failure, and periodically. A failing
 * stage never blocks the others. Stages run on the thread that calls {@link #run}; any thread may
 * report changes and read the status.
 */
final class ProxyLoop {
  /**
   * The minimum interval between rounds once the burst is used up. Changes in between are batched.
   */
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);

  private static final Duration BURST = SHORTEST_INTERVAL.multipliedBy(10);

  /** How often to check whether a stage is due. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** How often to verify the kernel's state, even if nothing has changed. */
  private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(60);

  /**
   * Every command has a timeout, so a round takes seconds at most. After this long the loop counts
   * as hung.
   */
  static final Duration HANGS_AFTER = VERIFY_INTERVAL.multipliedBy(5);

  private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(ProxyLoop.class);

  /**
   * The stages in execution order. Pods can start after the network stage, and external traffic is
   * attracted last.
   */
  enum Part {
    RULES,
    DNS,
    POLICIES,
    NETWORK,
    BALANCERS
  }

  /** Runs one stage. */
  interface Step {
    /**
     * Applies the desired state. With {@code verify}, also checks and repairs the kernel's current
     * state.
     */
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
      failures.put(part, new Failure("the first sync has not completed", nanos.getAsLong()));
    }
  }

  /** Schedules these stages. Never blocks; repeated calls are coalesced. */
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

  /** Runs the stages that are dirty or due. */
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
        // No event signals a renewed tunnel certificate or a newly installed plugin, so the network
        // stage polls.
        Duration rest = part == Part.NETWORK ? TICK : VERIFY_INTERVAL;
        dueNanos.put(part, nanos.getAsLong() + rest.toNanos());
      }
    } catch (IOException | RuntimeException failure) {
      String what = part.name().toLowerCase(Locale.ROOT);
      LOG.error("{} failed, will retry: {}", what, failure.getMessage());
      long now = nanos.getAsLong();
      Failure before = failures.get(part);
      long since = before == null || !dueNanos.containsKey(part) ? now : before.sinceNanos();
      failures.put(part, new Failure(what + ": " + failure.getMessage(), since));
      dueNanos.put(
          part, now + Math.clamp((now - since) / 2, TICK.toNanos(), LONGEST_RETRY.toNanos()));
    }
  }

  /** Returns an error if the loop is hung. */
  Optional<String> stuck() {
    Long turned = turnedNanos;
    if (turned == null) {
      return Optional.empty();
    }
    Duration since = Duration.ofNanos(nanos.getAsLong() - turned);
    return since.compareTo(HANGS_AFTER) > 0
        ? Optional.of("no sync for " + since.toSeconds() + " s")
        : Optional.empty();
  }

  /** Returns why the node is out of sync with the cluster, or empty if it is in sync. */
  Optional<String> behind() {
    return failures.values().stream().findFirst().map(Failure::reason);
  }

  /**
   * Returns whether the Service rules are in sync. A recent failure is tolerated, since it may be
   * transient.
   */
  boolean leadsServices() {
    Failure failure = failures.get(Part.RULES);
    return stuck().isEmpty()
        && (failure == null
            || nanos.getAsLong() - failure.sinceNanos() < VERIFY_INTERVAL.toNanos());
  }
}
