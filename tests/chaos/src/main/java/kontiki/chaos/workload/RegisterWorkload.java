package kontiki.chaos.workload;

import java.io.IOException;
import java.time.Duration;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Observation;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;

/**
 * Clients get, put, compare-and-set and delete a few keys at a time, each through one member, while
 * one watch per member follows all keys. At the end, every member's change log is read.
 */
public final class RegisterWorkload implements Workload {
  /** Generous, because the history cannot be checked without this call and the host may be busy. */
  private static final Duration LAST_CALL_TIMEOUT = Duration.ofMinutes(1);

  private static final int KEYS_AT_ONCE = 3;
  private static final int CALLS_PER_KEY = 200;

  /**
   * One in this many clients per member only reads. When a member is partitioned, the others soon
   * block on a write and would not notice stale reads.
   */
  private static final int CLIENTS_PER_READER = 3;

  private final long seed;
  private final String prefix;
  private final KeyRing keys;
  private final Clients clients;
  private final Watches watches;

  public RegisterWorkload(Load load, long seed) {
    this.seed = seed;
    this.prefix = WorkloadKind.REGISTERS.prefix(seed);
    this.keys = new KeyRing(prefix, KEYS_AT_ONCE, CALLS_PER_KEY);
    this.clients = new Clients(load);
    this.watches = new Watches(prefix);
  }

  @Override
  public void start(Cluster cluster, HistoryFile history) {
    watches.start(cluster, history);
    int members = cluster.members().size();
    clients.start(
        cluster,
        history,
        seed,
        (number, random) -> new Register(number, random, onlyReads(number, members)));
  }

  /**
   * Selects one in three clients at each member, and also one in three overall when there are few
   * clients.
   */
  private static boolean onlyReads(int number, int members) {
    return (number % members + number / members) % CLIENTS_PER_READER == CLIENTS_PER_READER - 1;
  }

  /** One client. Its compare-and-set operations expect the last value that it saw. */
  private final class Register implements Clients.Client {
    private final int number;
    private final RandomGenerator random;
    private final boolean onlyReads;
    private int operations;
    private String lastSeen = "nothing";

    Register(int number, RandomGenerator random, boolean onlyReads) {
      this.number = number;
      this.random = random;
      this.onlyReads = onlyReads;
    }

    @Override
    public Operation next() {
      String newValue = number + "." + operations++;
      String key = keys.next(random);
      int dice = random.nextInt(100);
      if (onlyReads || dice < 45) {
        return new Operation.Get(key);
      }
      if (dice < 75) {
        return new Operation.Put(key, newValue);
      }
      return dice < 95
          ? new Operation.CompareAndSet(key, lastSeen, newValue)
          : new Operation.Delete(key);
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {
      if (outcome instanceof Outcome.Written && operation instanceof Operation.Put put) {
        lastSeen = put.value();
      } else if (outcome instanceof Outcome.Read read
          && read.found() instanceof Observation.Present present) {
        lastSeen = present.value();
      } else if (outcome instanceof Outcome.Refused refused
          && refused.found() instanceof Observation.Present present) {
        lastSeen = present.value();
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

  /** Reads the keys from every member, writes a final key, and reads every member's changes. */
  @Override
  public void finish(Cluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    for (String member : cluster.members()) {
      try (var store = new StoreClient(cluster.connect(member), Clients.CALL_TIMEOUT)) {
        for (String key : keys.current()) {
          clients.call(store, new Operation.Get(key), history);
        }
      }
    }
    watches.finish(cluster, history, () -> last(cluster, history));
  }

  /** Writes the final key of the run and returns its revision. */
  private long last(Cluster cluster, HistoryFile history) throws IOException {
    var operation = new Operation.Put(prefix + "last", "last");
    try (var store =
        new StoreClient(cluster.connect(cluster.members().getFirst()), LAST_CALL_TIMEOUT)) {
      var outcome = clients.call(store, operation, history);
      if (outcome instanceof Outcome.Written written) {
        return written.revision();
      }
      throw new IOException("the store rejected a write after it was healed: " + outcome);
    }
  }
}
