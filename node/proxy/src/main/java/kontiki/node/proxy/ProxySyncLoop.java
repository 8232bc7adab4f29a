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
import kontiki.node.proxy.policy.NetworkPolicyEnforcer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs each stage of the proxy when its inputs change, after a failure, and periodically. A failing
 * stage never blocks the others. Stages run on the thread that calls {@link #run}; any thread may
 * report changes and read the status.
 */
final class ProxySyncLoop {
  /** The minimum time between rounds once the burst is used up. Changes in between are batched. */
  private static final Duration MIN_SYNC_INTERVAL = Duration.ofMillis(100);

  private static final Duration BURST = MIN_SYNC_INTERVAL.multipliedBy(10);

  /**
   * In a large cluster, changes never stop and a stage takes long. After {@link #STAGE_BURST}, a
   * stage gets only one part in this many of the thread's time.
   */
  private static final int STAGE_SHARE = 5;

  /** The longest time from one start of a stage to the next that its share can cause. */
  private static final Duration MAX_STAGE_INTERVAL = Duration.ofSeconds(3);

  /** How far a stage may get ahead of its share, so that a slow first sync delays nothing. */
  private static final Duration STAGE_BURST = Duration.ofSeconds(10);

  /** How often to check whether a stage is due. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** Replaces {@link #TICK} while no stage needs a retry. */
  private static final Duration IDLE_TICK = Duration.ofSeconds(2);

  /** How often to verify the kernel's state, even if nothing has changed. */
  private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(60);

  /** After this long the loop counts as hung, since command timeouts limit a round to seconds. */
  static final Duration HANG_TIMEOUT = VERIFY_INTERVAL.multipliedBy(5);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(30);
  private static final Logger LOG = LoggerFactory.getLogger(ProxySyncLoop.class);

  /** The stages in order. Pods can start after the network stage; external traffic comes last. */
  enum Stage {
    RULES,
    DNS,
    POLICIES,
    NETWORK,
    BALANCERS
  }

  /** Runs one stage. */
  interface StageRunner {
    /** Applies the desired state. {@code verify} also checks and repairs the kernel's state. */
    void run(Stage stage, boolean verify) throws IOException;
  }

  private record Failure(String reason, long sinceNanos) {}

  private final StageRunner runner;
  private final LongSupplier nanos;
  private final Semaphore wake = new Semaphore(0);
  private final Set<Stage> dirty = ConcurrentHashMap.newKeySet();
  private final Map<Stage, Failure> failures = new ConcurrentSkipListMap<>();
  private final Map<Stage, Long> dueNanos = new EnumMap<>(Stage.class);

  /** For each stage, the time by which its share covers all runs so far. */
  private final Map<Stage, Long> coveredNanos = new EnumMap<>(Stage.class);

  private volatile @Nullable Long lastRoundNanos;

  ProxySyncLoop(StageRunner runner, LongSupplier nanos) {
    this.runner = runner;
    this.nanos = nanos;
    for (Stage stage : Stage.values()) {
      dirty.add(stage);
      failures.put(stage, new Failure("the first sync has not completed", nanos.getAsLong()));
    }
  }

  /** Schedules these stages. Never blocks; repeated calls are coalesced. */
  void markDirty(Stage... stages) {
    if (dirty.addAll(List.of(stages))) {
      wake.release();
    }
  }

  /** Runs until its thread is interrupted. */
  void run() throws InterruptedException {
    long nextFreeNanos = nanos.getAsLong();
    while (true) {
      wake.drainPermits();
      runRound();
      Duration wait = !dirty.isEmpty() ? MIN_SYNC_INTERVAL : failures.isEmpty() ? IDLE_TICK : TICK;
      if (wake.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS)) {
        long now = nanos.getAsLong();
        long backlogNanos = Math.max(nextFreeNanos - now, 0);
        nextFreeNanos = now + backlogNanos + MIN_SYNC_INTERVAL.toNanos();
        TimeUnit.NANOSECONDS.sleep(backlogNanos - BURST.toNanos());
      }
    }
  }

  /** Runs the stages that are dirty or due. */
  void runRound() {
    lastRoundNanos = nanos.getAsLong();
    for (Stage stage : Stage.values()) {
      long start = nanos.getAsLong();
      long backlog = Math.max(coveredNanos.getOrDefault(stage, start) - start, 0);
      Long due = dueNanos.get(stage);
      boolean isDue = due != null && start - due >= 0;
      if (backlog <= STAGE_BURST.toNanos() && (dirty.remove(stage) || isDue)) {
        attempt(stage, isDue);
        long cost =
            Math.min((nanos.getAsLong() - start) * STAGE_SHARE, MAX_STAGE_INTERVAL.toNanos());
        coveredNanos.put(stage, start + backlog + cost);
      }
    }
  }

  private void attempt(Stage stage, boolean isDue) {
    try {
      runner.run(stage, isDue);
      if (failures.remove(stage) != null || isDue) {
        // No event signals a renewed tunnel certificate or a newly installed plugin, so the network
        // stage polls.
        Duration interval = stage == Stage.NETWORK ? TICK : VERIFY_INTERVAL;
        dueNanos.put(stage, nanos.getAsLong() + interval.toNanos());
      }
    } catch (IOException | RuntimeException failure) {
      String stageName = stage.name().toLowerCase(Locale.ROOT);
      LOG.atLevel(
              failure instanceof NetworkPolicyEnforcer.CacheLoadingException
                  ? Level.INFO
                  : Level.ERROR)
          .setCause(failure instanceof IOException ? null : failure)
          .log("{} failed, will retry: {}", stageName, failure.getMessage());
      long now = nanos.getAsLong();
      Failure before = failures.get(stage);
      long since = before == null || !dueNanos.containsKey(stage) ? now : before.sinceNanos();
      failures.put(stage, new Failure(stageName + ": " + failure.getMessage(), since));
      dueNanos.put(
          stage, now + Math.clamp((now - since) / 2, TICK.toNanos(), MAX_BACKOFF.toNanos()));
    }
  }

  /** Returns an error if the loop is hung. */
  Optional<String> livenessError() {
    Long lastRound = lastRoundNanos;
    if (lastRound == null) {
      return Optional.empty();
    }
    Duration since = Duration.ofNanos(nanos.getAsLong() - lastRound);
    return since.compareTo(HANG_TIMEOUT) > 0
        ? Optional.of("no sync for " + since.toSeconds() + " s")
        : Optional.empty();
  }

  /** Returns why the node is out of sync with the cluster, or empty if it is in sync. */
  Optional<String> syncError() {
    return failures.values().stream().findFirst().map(Failure::reason);
  }

  /** Returns whether Service rules are in sync, tolerating a recent, possibly transient failure. */
  boolean isServiceProxyHealthy() {
    Failure failure = failures.get(Stage.RULES);
    return livenessError().isEmpty()
        && (failure == null
            || nanos.getAsLong() - failure.sinceNanos() < VERIFY_INTERVAL.toNanos());
  }
}
