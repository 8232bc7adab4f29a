package kontiki.chaos.workload;

import java.time.Duration;
import java.util.random.RandomGenerator;
import kontiki.base.time.Poller;
import kontiki.chaos.checker.LockChecker;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.LockStep;
import kontiki.chaos.history.OperationOutcome;

/**
 * Clients acquire locks and write the guarded keys. Some release the lock; others simulate a hung
 * client by no longer renewing their lease and writing until they are rejected.
 */
public final class LockWorkload extends AbstractWorkload {
  private static final int LOCKS = 3;
  private static final long TTL_SECONDS = 2;

  /** Lengthens the pause, because waiting clients poll. */
  private static final int PAUSE_FACTOR = 4;

  private static final int CALLS_PER_KEEP_ALIVE = 10;
  private static final int MAX_WRITES = 30;

  /** Slightly longer than an abandoned lease may last. */
  private static final Duration RELEASE_TIMEOUT =
      LockChecker.MAX_ABANDONED_LEASE_AGE.plusSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final String prefix;

  public LockWorkload(ChaosWorkloadSettings load, long seed) {
    super(
        new ChaosWorkloadSettings(
            load.clients(), load.pauseMillis() * PAUSE_FACTOR, load.maxCalls()),
        seed);
    this.prefix = ChaosWorkloadKind.LOCKS.prefix(seed);
  }

  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    clients.start(cluster, history, seed, LockContender::new);
  }

  /** One client. Its lease is 0 if it has none, and its fence is 0 unless it holds the lock. */
  private final class LockContender implements WorkloadClients.Client {
    private final int number;
    private final RandomGenerator random;
    private String lock = "";
    private long lease;
    private long fence;
    private int writesLeft;
    private boolean hangs;
    private boolean isUncertain;
    private int calls;

    LockContender(int number, RandomGenerator random) {
      this.number = number;
      this.random = random;
    }

    @Override
    public ClientOperation next() {
      return new ClientOperation.Lock(step());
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
    public void onOutcome(ClientOperation operation, OperationOutcome outcome) {
      isUncertain = !(outcome instanceof OperationOutcome.Acknowledged);
      if (operation instanceof ClientOperation.Lock each
          && each.step() instanceof LockStep.Revoke) {
        lease = 0;
      } else if (outcome instanceof OperationOutcome.Leased leased) {
        lease = leased.ttlSeconds() > 0 ? leased.lease() : 0;
      } else if (outcome instanceof OperationOutcome.Refused) {
        lease = 0;
      } else if (outcome instanceof OperationOutcome.Read read
          && read.found() instanceof KeyObservation.Present owner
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

  /** Polls each lock until it has no owner, now that no client renews its lease. */
  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history) throws InterruptedException {
    try (var store =
        new ChaosOperationExecutor(
            cluster.connect(cluster.members().getFirst()), WorkloadClients.CALL_TIMEOUT)) {
      var poller = new Poller(RELEASE_TIMEOUT, POLL_INTERVAL);
      for (int i = 0; i < LOCKS; i++) {
        var readOwner = new ClientOperation.Lock(new LockStep.Look(prefix + i));
        poller.await(() -> isFree(clients.call(store, readOwner, history)));
      }
    }
  }

  private static boolean isFree(OperationOutcome outcome) {
    return outcome instanceof OperationOutcome.Read read
        && read.found().equals(KeyObservation.ABSENT);
  }
}
