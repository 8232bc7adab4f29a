package kontiki.chaos.workload;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/**
 * Runs transactions that read and append to lists, on up to three keys each. At the end, the active
 * lists are read from every member.
 */
public final class AppendWorkload implements Workload {
  private static final int KEYS_AT_ONCE = 6;

  /** A read returns the whole list, so this also bounds the size of the history. */
  private static final int USES_PER_KEY = 100;

  private static final int MAX_KEYS = 3;

  private final long seed;
  private final KeyRing keys;
  private final Clients clients;

  public AppendWorkload(Load load, long seed) {
    this.seed = seed;
    this.keys = new KeyRing(WorkloadKind.APPEND.prefix(seed), KEYS_AT_ONCE, USES_PER_KEY);
    this.clients = new Clients(load);
  }

  @Override
  public void start(Cluster cluster, HistoryFile history) {
    clients.start(cluster, history, seed, Appending::new);
  }

  private final class Appending implements Clients.Client {
    private final int number;
    private final RandomGenerator random;
    private int elements;

    Appending(int number, RandomGenerator random) {
      this.number = number;
      this.random = random;
    }

    @Override
    public Operation next() {
      var chosen = new LinkedHashSet<String>();
      for (int i = 1 + random.nextInt(MAX_KEYS); i > 0; i--) {
        chosen.add(keys.next(random));
      }
      var steps = new ArrayList<Step>();
      for (String key : chosen) {
        int dice = random.nextInt(10);
        if (dice < 6) {
          steps.add(new Step.Read(key));
        }
        if (dice >= 4) {
          steps.add(append(key));
        }
        if (dice == 9) {
          steps.add(append(key));
        }
      }
      return new Operation.Transaction(steps);
    }

    private Step append(String key) {
      return new Step.Append(key, number + "." + elements++);
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {}
  }

  @Override
  public Progress progress() {
    return clients.progress();
  }

  @Override
  public void stop() throws InterruptedException {
    clients.stop();
  }

  @Override
  public void finish(Cluster cluster, HistoryFile history) {
    List<Step> reads = keys.current().stream().<Step>map(Step.Read::new).toList();
    for (String member : cluster.members()) {
      try (var store = new StoreClient(cluster.connect(member), Clients.CALL_TIMEOUT)) {
        clients.call(store, new Operation.Transaction(reads), history);
      }
    }
  }
}
