package kontiki.chaos.kubernetes;

import java.time.Duration;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.kubernetes.checker.LeaseHolders;

/**
 * Clients that compete for a Lease using client-go's leader election rules: each write specifies
 * the version that it replaces, and another holder's Lease is taken only after it has been
 * unchanged for its full duration on the local clock. Holders occasionally release the Lease or
 * just stop renewing it.
 */
final class Electors {
  /** How long other candidates wait before taking a Lease that is not renewed. */
  static final Duration LEASE_DURATION = Duration.ofSeconds(4);

  /** How long a holder acts as leader after sending its last acknowledged renewal. */
  static final Duration RENEW_DEADLINE = Duration.ofMillis(2_500);

  private static final int RETRY_MILLIS = 500;
  private static final int CANDIDATES = 3;
  private static final int LEASES = 2;

  private Electors() {}

  static void start(Activity activity, ApiSession session, long seed) {
    for (int lease = 0; lease < LEASES; lease++) {
      for (int i = 0; i < CANDIDATES; i++) {
        var random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(seed - lease * CANDIDATES - i);
        String key = LeaseHolders.LEASES + "leader-" + lease;
        activity.start(key + i, new Candidate("e" + i, key, session, random)::turn);
      }
    }
  }

  /** One candidate, running on its own thread. */
  private static final class Candidate {
    private final String name;
    private final String key;
    private final ApiSession session;
    private final RandomGenerator random;
    private long observedVersion;
    private long observedNanos;
    private int count;

    Candidate(String name, String key, ApiSession session, RandomGenerator random) {
      this.name = name;
      this.key = key;
      this.session = session;
      this.random = random;
    }

    int turn() throws InterruptedException {
      if (session.call(new ApiStep.Get(key)) instanceof Outcome.Read read) {
        switch (read.found()) {
          case Observation.Absent _ -> session.call(new ApiStep.Create(key, newValue()));
          case Observation.Present lease -> {
            return meet(lease);
          }
        }
      }
      return RETRY_MILLIS;
    }

    private int meet(Observation.Present lease) throws InterruptedException {
      if (lease.modRevision() != observedVersion) {
        observedVersion = lease.modRevision();
        observedNanos = System.nanoTime();
      }
      String holder = lease.value().split(" ", 2)[0];
      if (holder.equals(name)) {
        return hold();
      }
      boolean isFree =
          holder.equals(LeaseHolders.NOBODY)
              || System.nanoTime() - observedNanos > LEASE_DURATION.toNanos();
      if (isFree) {
        session.call(new ApiStep.Update(key, observedVersion, newValue()));
      }
      return RETRY_MILLIS;
    }

    private int hold() throws InterruptedException {
      int dice = random.nextInt(20);
      if (dice == 0) {
        String value = LeaseHolders.NOBODY + " " + newValue();
        session.call(new ApiStep.Update(key, observedVersion, value));
        return (int) LEASE_DURATION.toMillis();
      }
      session.call(new ApiStep.Update(key, observedVersion, newValue()));
      // Occasionally simulate a crash, so that the others must wait for the Lease to expire.
      return dice == 1 ? 2 * (int) LEASE_DURATION.toMillis() : RETRY_MILLIS;
    }

    private String newValue() {
      return name + " " + count++;
    }
  }
}
