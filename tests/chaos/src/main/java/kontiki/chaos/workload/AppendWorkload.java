package kontiki.chaos.workload;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.TransactionStep;

/**
 * Runs transactions that read and append to lists, on up to three keys each. At the end, the active
 * lists are read from every member.
 */
public final class AppendWorkload extends AbstractWorkload {
  private static final int KEYS_AT_ONCE = 6;

  /** A read returns the whole list, so this also bounds the size of the history. */
  private static final int USES_PER_KEY = 100;

  private static final int MAX_KEYS = 3;

  private final ChaosWorkloadKeyPool keys;

  public AppendWorkload(ChaosWorkloadSettings load, long seed) {
    super(load, seed);
    this.keys =
        new ChaosWorkloadKeyPool(ChaosWorkloadKind.APPEND.prefix(seed), KEYS_AT_ONCE, USES_PER_KEY);
  }

  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    clients.start(cluster, history, seed, AppendClient::new);
  }

  private final class AppendClient implements WorkloadClients.Client {
    private final int number;
    private final RandomGenerator random;
    private int elements;

    AppendClient(int number, RandomGenerator random) {
      this.number = number;
      this.random = random;
    }

    @Override
    public ClientOperation next() {
      var chosen = new LinkedHashSet<String>();
      for (int i = 1 + random.nextInt(MAX_KEYS); i > 0; i--) {
        chosen.add(keys.next(random));
      }
      var steps = new ArrayList<TransactionStep>();
      for (String key : chosen) {
        int roll = random.nextInt(10);
        if (roll < 6) {
          steps.add(new TransactionStep.Read(key));
        }
        if (roll >= 4) {
          steps.add(append(key));
        }
        if (roll == 9) {
          steps.add(append(key));
        }
      }
      return new ClientOperation.Transaction(steps);
    }

    private TransactionStep append(String key) {
      return new TransactionStep.Append(key, number + "." + elements++);
    }
  }

  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history) {
    List<TransactionStep> reads =
        keys.current().stream().<TransactionStep>map(TransactionStep.Read::new).toList();
    callEveryMember(cluster, List.of(new ClientOperation.Transaction(reads)), history);
  }
}
