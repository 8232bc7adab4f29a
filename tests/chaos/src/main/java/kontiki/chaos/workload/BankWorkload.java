package kontiki.chaos.workload;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.chaos.history.Step;

/** Transfers money between a few accounts and reads all balances at one revision. */
public final class BankWorkload implements Workload {
  private static final Duration DEPOSIT_TIMEOUT = Duration.ofMinutes(1);
  private static final int ACCOUNTS = 8;
  private static final int FIRST_BALANCE = 100;
  private static final int MAX_AMOUNT = 20;

  private final long seed;
  private final List<String> accounts;
  private final Clients clients;

  public BankWorkload(Load load, long seed) {
    this.seed = seed;
    String prefix = WorkloadKind.BANK.prefix(seed);
    this.accounts = IntStream.range(0, ACCOUNTS).mapToObj(i -> prefix + i).toList();
    this.clients = new Clients(load);
  }

  /**
   * Makes the initial deposit, then starts the clients.
   *
   * @throws IllegalStateException if the ready store does not acknowledge the deposit
   */
  @Override
  public void start(Cluster cluster, HistoryFile history) {
    var deposit =
        new Operation.Transaction(
            accounts.stream().<Step>map(key -> new Step.Add(key, FIRST_BALANCE)).toList());
    try (var store =
        new StoreClient(cluster.connect(cluster.members().getFirst()), DEPOSIT_TIMEOUT)) {
      var outcome = clients.call(store, deposit, history);
      if (!(outcome instanceof Outcome.Transacted)) {
        throw new IllegalStateException("the initial deposit failed: " + outcome);
      }
    }
    clients.start(cluster, history, seed, (_, random) -> new Teller(random));
  }

  private final class Teller implements Clients.Client {
    private final RandomGenerator random;

    Teller(RandomGenerator random) {
      this.random = random;
    }

    @Override
    public Operation next() {
      if (random.nextBoolean()) {
        return balances();
      }
      int from = random.nextInt(ACCOUNTS);
      int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
      int amount = 1 + random.nextInt(MAX_AMOUNT);
      return new Operation.Transaction(
          List.of(
              new Step.Add(accounts.get(from), -amount), new Step.Add(accounts.get(to), amount)));
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {}
  }

  private Operation balances() {
    return new Operation.Transaction(accounts.stream().<Step>map(Step.Balance::new).toList());
  }

  @Override
  public Progress progress() {
    return clients.progress();
  }

  @Override
  public void stop() throws InterruptedException {
    clients.stop();
  }

  /** Reads the accounts from every member. */
  @Override
  public void finish(Cluster cluster, HistoryFile history) {
    for (String member : cluster.members()) {
      try (var store = new StoreClient(cluster.connect(member), Clients.CALL_TIMEOUT)) {
        clients.call(store, balances(), history);
      }
    }
  }
}
