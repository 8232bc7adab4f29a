package kontiki.chaos.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;

/**
 * Runs the clients of one workload until they are stopped, each on its own virtual thread. A client
 * sends one operation at a time to one member, and every operation is recorded.
 */
final class WorkloadClients {
  static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

  private static final int ERROR_DELAY_MILLIS = 50;
  private static final int STOP_SECONDS = 10;

  /** Generates the operations of one client. Used only by that client's thread. */
  interface Client {
    ClientOperation next();

    /** Receives the outcome of the operation last returned by {@link #next}. */
    default void onOutcome(ClientOperation operation, OperationOutcome outcome) {}
  }

  /** Creates the client with the given zero-based number and its own {@code random}. */
  interface Factory {
    Client client(int number, RandomGenerator random);
  }

  private final ChaosWorkloadSettings load;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<Thread> threads = new ArrayList<>();
  private final CallRecorder recorder = new CallRecorder();

  WorkloadClients(ChaosWorkloadSettings load) {
    this.load = load;
  }

  /** Starts the clients, with random generators derived from the seed, and returns immediately. */
  void start(ChaosEtcdCluster cluster, HistoryFile history, long seed, Factory factory) {
    var members = cluster.members();
    for (int i = 0; i < load.clients(); i++) {
      var random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed + i + 1);
      String member = members.get(i % members.size());
      var client = factory.client(i, random);
      threads.add(
          Thread.ofVirtual()
              .name("client-" + i)
              .start(() -> runClient(client, cluster, member, history)));
    }
  }

  private void runClient(
      Client client, ChaosEtcdCluster cluster, String member, HistoryFile history) {
    try (var store = new ChaosOperationExecutor(cluster.connect(member), CALL_TIMEOUT)) {
      while (stopped.getCount() > 0 && progress().total() < load.maxCalls()) {
        var operation = client.next();
        var outcome = call(store, operation, history);
        client.onOutcome(operation, outcome);
        int delayMillis =
            outcome instanceof OperationOutcome.Acknowledged
                ? load.pauseMillis()
                : Math.max(load.pauseMillis(), ERROR_DELAY_MILLIS);
        var _ = stopped.await(delayMillis, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Executes and records one operation. */
  OperationOutcome call(
      ChaosOperationExecutor store, ClientOperation operation, HistoryFile history) {
    int process = recorder.invoked(history, operation);
    var outcome = store.execute(operation);
    recorder.returned(history, process, outcome);
    return outcome;
  }

  ChaosWorkload.Progress progress() {
    return recorder.progress();
  }

  void stop() throws InterruptedException {
    stopped.countDown();
    for (var thread : threads) {
      thread.join(Duration.ofSeconds(STOP_SECONDS));
    }
  }
}
