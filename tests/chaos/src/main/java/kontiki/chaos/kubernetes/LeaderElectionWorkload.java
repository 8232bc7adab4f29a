package kontiki.chaos.kubernetes;

import java.time.Duration;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.kubernetes.checker.LeaseHolderChecker;

/**
 * Clients that compete for a Lease using client-go's leader election rules: each write specifies
 * the version that it replaces, and another holder's Lease is taken only after it has been
 * unchanged for its full duration on the local clock. Holders occasionally release the Lease or
 * just stop renewing it.
 */
final class LeaderElectionWorkload {
  /** How long other candidates wait before taking a Lease that is not renewed. */
  static final Duration LEASE_DURATION = Duration.ofSeconds(4);

  /** How long a holder acts as leader after sending its last acknowledged renewal. */
  static final Duration RENEW_DEADLINE = Duration.ofMillis(2_500);

  private static final int RETRY_MILLIS = 500;
  private static final int CANDIDATES = 3;
  private static final int LEASES = 2;

  private LeaderElectionWorkload() {}

  static void start(ChaosWorkerThreads workers, RecordingApiClient session, long seed) {
    for (int lease = 0; lease < LEASES; lease++) {
      for (int i = 0; i < CANDIDATES; i++) {
        var random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(seed - lease * CANDIDATES - i);
        String key = LeaseHolderChecker.LEASES + "leader-" + lease;
        workers.start(key + i, new Candidate("e" + i, key, session, random)::runOnce);
      }
    }
  }

  /** One candidate, running on its own thread. */
  private static final class Candidate {
    private final String name;
    private final String key;
    private final RecordingApiClient session;
    private final RandomGenerator random;
    private long observedVersion;
    private long observedNanos;
    private int count;

    Candidate(String name, String key, RecordingApiClient session, RandomGenerator random) {
      this.name = name;
      this.key = key;
      this.session = session;
      this.random = random;
    }

    int runOnce() throws InterruptedException {
      if (session.call(new ApiStep.Get(key)) instanceof OperationOutcome.Read read) {
        switch (read.found()) {
          case KeyObservation.Absent _ -> session.call(new ApiStep.Create(key, newValue()));
          case KeyObservation.Present lease -> {
            return tryAcquire(lease);
          }
        }
      }
      return RETRY_MILLIS;
    }

    private int tryAcquire(KeyObservation.Present lease) throws InterruptedException {
      if (lease.modRevision() != observedVersion) {
        observedVersion = lease.modRevision();
        observedNanos = System.nanoTime();
      }
      String holder = lease.value().split(" ", 2)[0];
      if (holder.equals(name)) {
        return renewOrRelease();
      }
      boolean isFree =
          holder.equals(LeaseHolderChecker.NO_HOLDER)
              || System.nanoTime() - observedNanos > LEASE_DURATION.toNanos();
      if (isFree) {
        session.call(new ApiStep.Update(key, observedVersion, newValue()));
      }
      return RETRY_MILLIS;
    }

    private int renewOrRelease() throws InterruptedException {
      int roll = random.nextInt(20);
      if (roll == 0) {
        String value = LeaseHolderChecker.NO_HOLDER + " " + newValue();
        session.call(new ApiStep.Update(key, observedVersion, value));
        return (int) LEASE_DURATION.toMillis();
      }
      session.call(new ApiStep.Update(key, observedVersion, newValue()));
      // Occasionally simulate a crash, so that the others must wait for the Lease to expire.
      return roll == 1 ? 2 * (int) LEASE_DURATION.toMillis() : RETRY_MILLIS;
    }

    private String newValue() {
      return name + " " + count++;
    }
  }
}
