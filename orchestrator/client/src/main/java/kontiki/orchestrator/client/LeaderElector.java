package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.random.RandomGenerator;
import kontiki.base.time.MonotonicClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Elects one leader among several processes by holding a Lease, like client-go's leaderelection.
 * {@link #tick} makes one attempt and returns the delay until the next; {@link #run} calls it in a
 * loop. The listener gets {@code started} once and then {@code stopped} at most once, on the
 * calling thread. A leader that misses the renew deadline steps down before another can take over,
 * because the deadline is shorter than the lease duration and no request outlasts it. Clocks are
 * never compared across processes: another holder's lease expires when it has been observed
 * unchanged for its duration.
 */
public final class LeaderElector implements AutoCloseable {
  private static final int FAILURES_PER_WARNING = 15;
  private static final Logger LOG = LoggerFactory.getLogger(LeaderElector.class);

  /**
   * The timing of the election.
   *
   * @param lease how long standbys wait before taking over an unrenewed lease
   * @param renewDeadline how long the leader tries to renew before stepping down; shorter than
   *     lease
   * @param retry the delay between attempts
   */
  public record Timing(Duration lease, Duration renewDeadline, Duration retry) {
    public Timing {
      if (lease.compareTo(renewDeadline) <= 0 || renewDeadline.compareTo(retry) <= 0) {
        throw new IllegalArgumentException(
            String.format(
                "leader election requires lease duration > renew deadline > retry period, but got"
                    + " %s, %s, %s",
                lease, renewDeadline, retry));
      }
    }
  }

  /** A process that still leads this long after its lease expired is considered hung. */
  static final Duration HUNG_LEADER_TOLERANCE = Duration.ofSeconds(20);

  /** Receives leadership changes, on the elector's thread. */
  public interface Listener {
    void started();

    void stopped();
  }

  private final Resource<Lease> leases;
  private final String name;
  private final String identity;
  private final Timing timing;
  private final Listener listener;
  private final LeaseLock lock;
  private final InstantSource monotonic;
  private final RandomGenerator random;
  private volatile Instant renewedAt = Instant.MIN;

  /** When the last successful attempt began. No standby saw the renewal before that. */
  private volatile Instant renewalSentAt = Instant.MIN;

  private volatile boolean leading;
  private LeaseLock.@Nullable State held;
  private volatile @Nullable Thread runThread;
  private volatile boolean closed;
  private long failures;
  private volatile Optional<String> lastError = Optional.of("the lease has not been read yet");

  public LeaderElector(
      Resource<Lease> leases,
      String name,
      String identity,
      Timing timing,
      Listener listener,
      InstantSource clock,
      RandomGenerator random) {
    this.leases = leases;
    this.name = name;
    this.identity = identity;
    this.timing = timing;
    this.listener = listener;
    this.lock =
        new LeaseLock(LeaseLock.Storage.of(this::leasesWithTimeout), name, timing.lease(), clock);
    this.monotonic = MonotonicClock.of(clock);
    this.random = random;
  }

  /**
   * Makes one attempt to acquire or renew the lease.
   *
   * @return how long to wait before the next attempt
   */
  public synchronized Duration tick() {
    Instant sentAt = monotonic.instant();
    boolean held = tryAcquireOrRenew();
    Instant now = monotonic.instant();
    if (held) {
      renewedAt = now;
      renewalSentAt = sentAt;
      if (!leading) {
        leading = true;
        LOG.info("lease={} event=leading identity={}", name, identity);
        listener.started();
      }
      // Renew early enough to allow two more attempts before the deadline.
      Duration third = timing.renewDeadline().dividedBy(3);
      return third.compareTo(timing.retry()) > 0 ? third : timing.retry();
    }
    if (leading && !now.isBefore(renewedAt.plus(timing.renewDeadline()))) {
      stepDown("not renewed in time");
    }
    double jitter = leading ? 0 : 0.2 * random.nextDouble();
    return timing.retry().plusNanos((long) (timing.retry().toNanos() * jitter));
  }

  public synchronized boolean leading() {
    return leading;
  }

  /**
   * Returns whether this process leads, and no standby can take over for some time yet: half the
   * difference between the lease duration and the renew deadline. Never blocks.
   */
  public boolean isOnlyLeader() {
    Duration safe = timing.lease().plus(timing.renewDeadline()).dividedBy(2);
    return leading && monotonic.instant().isBefore(renewalSentAt.plus(safe));
  }

  /**
   * Reports a problem if the leader should have stepped down long ago, which means that its thread
   * is hung. Never blocks on that thread.
   */
  public Optional<String> problem() {
    Instant renewed = renewedAt;
    return leading
            && monotonic.instant().isAfter(renewed.plus(timing.lease()).plus(HUNG_LEADER_TOLERANCE))
        ? Optional.of(
            "still leading, but the lease %s was last renewed %s s ago"
                .formatted(name, Duration.between(renewed, monotonic.instant()).toSeconds()))
        : Optional.empty();
  }

  /** Returns why the last attempt could not reach the lease. Losing a race is not an error. */
  public Optional<String> lastError() {
    return lastError;
  }

  private void stepDown(String reason) {
    leading = false;
    LOG.warn("lease={} event=stopped-leading reason=\"{}\"", name, reason);
    listener.stopped();
  }

  /**
   * Returns a client whose timeout keeps a hung request from outlasting the renew deadline.
   *
   * @throws ApiException if the deadline has passed
   */
  private Resource<Lease> leasesWithTimeout() {
    Duration timeout = timing.renewDeadline().dividedBy(2);
    if (leading) {
      Duration remaining =
          Duration.between(monotonic.instant(), renewedAt.plus(timing.renewDeadline()));
      if (!remaining.isPositive()) {
        throw new ApiException(0, "Timeout", "the lease was not renewed in time");
      }
      timeout = remaining.compareTo(timeout) < 0 ? remaining : timeout;
    }
    return leases.withTimeout(timeout);
  }

  private boolean tryAcquireOrRenew() {
    LeaseLock.State lastHeld = held;
    held = null;
    Optional<String> error = Optional.empty();
    try {
      LeaseLock.State current = leading && lastHeld != null ? lastHeld : lock.read();
      if (!current.holder().equals(identity) && !isExpired(current)) {
        return handleOtherHolder();
      }
      held = lock.hold(current, identity);
      return true;
    } catch (ApiException e) {
      LOG.atLevel(++failures % FAILURES_PER_WARNING == 0 ? Level.WARN : Level.DEBUG)
          .log("lease={} event=attempt-failed error={}", name, e.getMessage());
      if (e.code() != 409) {
        error = Optional.of("cannot read or write the lease " + name + ": " + e.getMessage());
      }
      return false;
    } finally {
      lastError = error;
    }
  }

  /** Handles a lease held by another process: a leader steps down immediately. */
  private boolean handleOtherHolder() {
    if (leading) {
      stepDown("another process holds the lease");
    }
    return false;
  }

  private boolean isExpired(LeaseLock.State state) {
    Duration duration =
        state
            .spec()
            .map(LeaseSpec::getLeaseDurationSeconds)
            .map(Duration::ofSeconds)
            .orElse(timing.lease());
    return state.holder().isEmpty() || state.unchangedFor().compareTo(duration) >= 0;
  }

  /**
   * Runs the election on the calling thread until {@link #close}. Call {@link #release} afterwards
   * to give up the lease.
   */
  public void run() {
    runThread = Thread.currentThread();
    while (!closed) {
      Duration wait = tick();
      try {
        Thread.sleep(wait);
      } catch (InterruptedException e) {
        closed = true;
      }
    }
  }

  /** Releases the lease, so that another process can take over immediately. */
  public synchronized void release() {
    if (!leading) {
      return;
    }
    leading = false;
    try {
      lock.release(identity);
    } catch (ApiException e) {
      LOG.info("lease={} event=release-failed error={}", name, e.getMessage());
    }
  }

  @Override
  public void close() {
    closed = true;
    Thread thread = runThread;
    if (thread != null) {
      thread.interrupt();
    }
  }
}
