package kontiki.orchestrator.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.base.time.MonotonicClock;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the Lease of an election. Each write names the state that it replaces, and fails
 * with the code 409 if that is out of date, so two processes never both succeed. The caller decides
 * when a holder has lost its turn. Methods throw {@link ApiException}. Thread-safe.
 */
public final class LeaseLock {
  /** Where the Lease is stored. */
  public interface Storage {
    Optional<Lease> find(String name);

    /** Updates the Lease if it has a resource version, and otherwise creates it. */
    Lease save(Lease lease);

    /** The supplier is called for each request, so it can choose the timeout. */
    static Storage of(Supplier<Resource<Lease>> leases) {
      return new Storage() {
        @Override
        public Optional<Lease> find(String name) {
          return leases.get().find(name);
        }

        @Override
        public Lease save(Lease lease) {
          return lease.getMetadata().getResourceVersion() == null
              ? leases.get().create(lease)
              : leases.get().update(lease);
        }
      };
    }
  }

  /**
   * The Lease as it was read or written.
   *
   * @param unchangedFor how long this process has seen the same spec. Unlike the times in the spec,
   *     it does not depend on the clock of another host.
   */
  public record State(Optional<Lease> lease, Duration unchangedFor) {
    /** Returns the holder's identity, which is empty if the Lease is free. */
    public String holder() {
      return spec().map(LeaseSpec::getHolderIdentity).orElse("");
    }

    public Optional<LeaseSpec> spec() {
      return lease.map(Lease::getSpec);
    }
  }

  private final Storage storage;
  private final String name;
  private final Duration duration;
  private final InstantSource clock;
  private final InstantSource monotonic;

  @GuardedBy("this")
  private @Nullable LeaseSpec observed;

  @GuardedBy("this")
  private Instant observedAt;

  /**
   * @param duration how long others should wait for a renewal. The Lease has whole seconds.
   */
  public LeaseLock(Storage storage, String name, Duration duration, InstantSource clock) {
    this.storage = storage;
    this.name = name;
    this.duration = duration;
    this.clock = clock;
    monotonic = MonotonicClock.of(clock);
    observedAt = monotonic.instant();
  }

  public State read() {
    return observe(storage.find(name));
  }

  /** Acquires or renews the Lease. */
  public State hold(State current, String identity) {
    ZonedDateTime now = clock.instant().truncatedTo(ChronoUnit.MICROS).atZone(ZoneOffset.UTC);
    boolean isRenewal = current.holder().equals(identity);
    int transitions = current.spec().map(LeaseSpec::getLeaseTransitions).orElse(0);
    Lease next =
        new LeaseBuilder(current.lease().orElseGet(Lease::new))
            .editOrNewMetadata()
            .withName(name)
            .endMetadata()
            .editOrNewSpec()
            .withHolderIdentity(identity)
            .withLeaseDurationSeconds((int) Math.ceilDiv(duration.toMillis(), 1_000))
            .withAcquireTime(
                current.spec().filter(_ -> isRenewal).map(LeaseSpec::getAcquireTime).orElse(now))
            .withRenewTime(now)
            .withLeaseTransitions(transitions + (isRenewal || current.spec().isEmpty() ? 0 : 1))
            .endSpec()
            .build();
    return observe(Optional.of(storage.save(next)));
  }

  /** Frees the Lease if this identity holds it, so that another process can take it at once. */
  public void release(String identity) {
    State current = read();
    if (current.holder().equals(identity)) {
      storage.save(
          new LeaseBuilder(current.lease().orElseThrow())
              .editSpec()
              .withHolderIdentity("")
              .withLeaseDurationSeconds(1)
              .endSpec()
              .build());
    }
  }

  private synchronized State observe(Optional<Lease> lease) {
    LeaseSpec spec = lease.map(Lease::getSpec).orElse(null);
    Instant now = monotonic.instant();
    if (!Objects.equals(observed, spec)) {
      observed = spec;
      observedAt = now;
    }
    return new State(lease, Duration.between(observedAt, now));
  }
}
