package kontiki.chaos.workload;

import java.io.IOException;
import java.time.Duration;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.KeyObservation;
import kontiki.chaos.history.OperationOutcome;

/**
 * Clients get, put, compare-and-set and delete a few keys at a time, each through one member, while
 * one watch per member follows all keys. At the end, every member's change log is read.
 */
public final class RegisterWorkload extends AbstractWorkload {
  /** Generous, because the history cannot be checked without this call and the host may be busy. */
  private static final Duration LAST_CALL_TIMEOUT = Duration.ofMinutes(1);

  private static final int KEYS_AT_ONCE = 3;
  private static final int CALLS_PER_KEY = 200;

  /**
   * One in this many clients per member only reads. When a member is partitioned, the others soon
   * block on a write and would not notice stale reads.
   */
  private static final int CLIENTS_PER_READER = 3;

  private final String prefix;
  private final ChaosWorkloadKeyPool keys;
  private final RegisterWatches watches;

  public RegisterWorkload(ChaosWorkloadSettings load, long seed) {
    super(load, seed);
    this.prefix = ChaosWorkloadKind.REGISTERS.prefix(seed);
    this.keys = new ChaosWorkloadKeyPool(prefix, KEYS_AT_ONCE, CALLS_PER_KEY);
    this.watches = new RegisterWatches(prefix);
  }

  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    watches.start(cluster, history);
    int members = cluster.members().size();
    clients.start(
        cluster,
        history,
        seed,
        (number, random) -> new RegisterClient(number, random, isReadOnly(number, members)));
  }

  /** Selects one in three clients at each member, and also overall when there are few clients. */
  private static boolean isReadOnly(int number, int members) {
    return (number % members + number / members) % CLIENTS_PER_READER == CLIENTS_PER_READER - 1;
  }

  /** One client. Its compare-and-set operations expect the last value that it saw. */
  private final class RegisterClient implements WorkloadClients.Client {
    private final int number;
    private final RandomGenerator random;
    private final boolean isReadOnly;
    private int operations;
    private String lastSeen = "nothing";

    RegisterClient(int number, RandomGenerator random, boolean isReadOnly) {
      this.number = number;
      this.random = random;
      this.isReadOnly = isReadOnly;
    }

    @Override
    public ClientOperation next() {
      String newValue = number + "." + operations++;
      String key = keys.next(random);
      int roll = random.nextInt(100);
      if (isReadOnly || roll < 45) {
        return new ClientOperation.Get(key);
      }
      if (roll < 75) {
        return new ClientOperation.Put(key, newValue);
      }
      return roll < 95
          ? new ClientOperation.CompareAndSet(key, lastSeen, newValue)
          : new ClientOperation.Delete(key);
    }

    @Override
    public void onOutcome(ClientOperation operation, OperationOutcome outcome) {
      if (outcome instanceof OperationOutcome.Written
          && operation instanceof ClientOperation.Put put) {
        lastSeen = put.value();
      } else if (outcome instanceof OperationOutcome.Read read
          && read.found() instanceof KeyObservation.Present present) {
        lastSeen = present.value();
      } else if (outcome instanceof OperationOutcome.Refused refused
          && refused.found() instanceof KeyObservation.Present present) {
        lastSeen = present.value();
      }
    }
  }

  /** Reads the keys from every member, writes a final key, and reads every member's changes. */
  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    callEveryMember(
        cluster, keys.current().stream().map(ClientOperation.Get::new).toList(), history);
    watches.finish(cluster, history, () -> writeLastKey(cluster, history));
  }

  /** Writes the final key of the run and returns its revision. */
  private long writeLastKey(ChaosEtcdCluster cluster, HistoryFile history) throws IOException {
    var operation = new ClientOperation.Put(prefix + "last", "last");
    try (var store =
        new ChaosOperationExecutor(
            cluster.connect(cluster.members().getFirst()), LAST_CALL_TIMEOUT)) {
      var outcome = clients.call(store, operation, history);
      if (outcome instanceof OperationOutcome.Written written) {
        return written.revision();
      }
      throw new IOException("the store rejected a write after it was healed: " + outcome);
    }
  }
}
