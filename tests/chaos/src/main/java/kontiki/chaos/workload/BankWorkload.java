package kontiki.chaos.workload;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;
import kontiki.chaos.history.TransactionStep;

/** Transfers money between a few accounts and reads all balances at one revision. */
public final class BankWorkload extends AbstractWorkload {
  private static final Duration DEPOSIT_TIMEOUT = Duration.ofMinutes(1);
  private static final int ACCOUNTS = 8;
  private static final int INITIAL_BALANCE = 100;
  private static final int MAX_AMOUNT = 20;

  private final List<String> accounts;

  public BankWorkload(ChaosWorkloadSettings load, long seed) {
    super(load, seed);
    String prefix = ChaosWorkloadKind.BANK.prefix(seed);
    this.accounts = IntStream.range(0, ACCOUNTS).mapToObj(i -> prefix + i).toList();
  }

  /**
   * Makes the initial deposit, then starts the clients.
   *
   * @throws IllegalStateException if the ready store does not acknowledge the deposit
   */
  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    var deposit =
        new ClientOperation.Transaction(
            accounts.stream()
                .<TransactionStep>map(key -> new TransactionStep.Add(key, INITIAL_BALANCE))
                .toList());
    try (var store =
        new ChaosOperationExecutor(
            cluster.connect(cluster.members().getFirst()), DEPOSIT_TIMEOUT)) {
      var outcome = clients.call(store, deposit, history);
      if (!(outcome instanceof OperationOutcome.Transacted)) {
        throw new IllegalStateException("the initial deposit failed: " + outcome);
      }
    }
    clients.start(cluster, history, seed, (_, random) -> () -> nextOperation(random));
  }

  private ClientOperation nextOperation(RandomGenerator random) {
    if (random.nextBoolean()) {
      return balances();
    }
    int from = random.nextInt(ACCOUNTS);
    int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
    int amount = 1 + random.nextInt(MAX_AMOUNT);
    return new ClientOperation.Transaction(
        List.of(
            new TransactionStep.Add(accounts.get(from), -amount),
            new TransactionStep.Add(accounts.get(to), amount)));
  }

  private ClientOperation balances() {
    return new ClientOperation.Transaction(
        accounts.stream().<TransactionStep>map(TransactionStep.Balance::new).toList());
  }

  /** Reads the accounts from every member. */
  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history) {
    callEveryMember(cluster, List.of(balances()), history);
  }
}
