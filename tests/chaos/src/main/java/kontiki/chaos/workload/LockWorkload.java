package kontiki.chaos.workload;

import java.time.Duration;
import java.util.random.RandomGenerator;
import kontiki.chaos.checker.Locks;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Clients acquire locks and write the guarded keys. Some release the lock; others simulate a hung
 * client by no longer renewing their lease and writing until they are rejected.
 */
public final class LockWorkload implements Workload {
  private static final int LOCKS = 3;
  private static final long TTL_SECONDS = 2;

  /** Lengthens the pause, because waiting clients poll. */
  private static final int PAUSE_FACTOR = 4;

  private static final int CALLS_PER_KEEP_ALIVE = 10;
  private static final int MAX_WRITES = 30;

  /** Slightly longer than an abandoned lease may last. */
  private static final Duration LAST_LOOK = Locks.LONGEST_LEFT.plusSeconds(10);

  private static final int MILLIS_BETWEEN_LOOKS = 200;

  private final long seed;
  private final String prefix;
  private final Clients clients;

  public LockWorkload(Load load, long seed) {
    this.seed = seed;
    this.prefix = WorkloadKind.LOCKS.prefix(seed);
    this.clients =
        new Clients(new Load(load.clients(), load.pauseMillis() * PAUSE_FACTOR, load.maxCalls()));
  }

  @Override
  public void start(Cluster cluster, HistoryFile history) {
    clients.start(cluster, history, seed, Locking::new);
  }

  /**
   * One client. A lease of 0 means that it has none; a fence of 0 means that it does not hold the
   * lock.
   */
  private final class Locking implements Clients.Client {
    private final int number;
    private final RandomGenerator random;
    private String lock = "";
    private long lease;
    private long fence;
    private int writesLeft;
    private boolean hangs;
    private boolean isUncertain;
    private int calls;

    Locking(int number, RandomGenerator random) {
      this.number = number;
      this.random = random;
    }

    @Override
    public Operation next() {
      return new Operation.Lock(step());
    }

    private LockStep step() {
      calls++;
      if (lease == 0) {
        lock = prefix + random.nextInt(LOCKS);
        return new LockStep.Grant(lock, TTL_SECONDS);
      }
      if (!hangs && (isUncertain || calls % CALLS_PER_KEEP_ALIVE == 0)) {
        return new LockStep.KeepAlive(lock, lease);
      }
      if (fence == 0) {
        return new LockStep.Ask(lock, lease);
      }
      return writesLeft-- > 0 || hangs
          ? new LockStep.Write(lock, lease, fence, number + "." + calls)
          : new LockStep.Revoke(lock, lease);
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {
      isUncertain = !(outcome instanceof Outcome.Acknowledged);
      if (operation instanceof Operation.Lock each && each.step() instanceof LockStep.Revoke) {
        lease = 0;
      } else if (outcome instanceof Outcome.Leased leased) {
        lease = leased.ttlSeconds() > 0 ? leased.lease() : 0;
      } else if (outcome instanceof Outcome.Refused) {
        lease = 0;
      } else if (outcome instanceof Outcome.Read read
          && read.found() instanceof Observation.Present owner
          && owner.value().equals(Long.toString(lease))) {
        fence = owner.modRevision();
        writesLeft = 1 + random.nextInt(MAX_WRITES);
        hangs = random.nextInt(3) == 0;
      }
      if (lease == 0) {
        fence = 0;
        hangs = false;
      }
    }
  }

  @Override
  public Progress progress() {
    return clients.progress();
  }

  @Override
  public void stop() throws InterruptedException {
    clients.stop();
  }

  /** Polls each lock until it has no owner, now that no client renews its lease. */
  @Override
  public void finish(Cluster cluster, HistoryFile history) throws InterruptedException {
    try (var store =
        new StoreClient(cluster.connect(cluster.members().getFirst()), Clients.CALL_TIMEOUT)) {
      long end = System.nanoTime() + LAST_LOOK.toNanos();
      for (int i = 0; i < LOCKS; i++) {
        var look = new Operation.Lock(new LockStep.Look(prefix + i));
        while (!isFree(clients.call(store, look, history)) && System.nanoTime() < end) {
          Thread.sleep(MILLIS_BETWEEN_LOOKS);
        }
      }
    }
  }

  private static boolean isFree(Outcome outcome) {
    return outcome instanceof Outcome.Read read && read.found().equals(Observation.ABSENT);
  }
}
