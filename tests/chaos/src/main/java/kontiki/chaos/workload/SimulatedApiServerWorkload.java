package kontiki.chaos.workload;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.fault.InvariantViolationException;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.ClientOperation;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.OperationOutcome;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.CompactionRequest;

/**
 * Sends the requests that API servers send to their datastore; see {@link
 * SimulatedApiServerClient}. Events expire, and the store is compacted periodically.
 */
public final class SimulatedApiServerWorkload extends AbstractWorkload {
  private static final Duration LAST_CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(2);
  private static final int COMPACT_EVERY_SECONDS = 3;

  /** A revision is compacted this many intervals later, so members briefly down still have it. */
  private static final int RETAINED_INTERVALS = 6;

  /** One in this many clients writes Events. */
  private static final int CLIENTS_PER_EVENT_WRITER = 4;

  private final String prefix;
  private final ChaosApiStorageWatchers watches;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private Thread compactor = Thread.ofVirtual().unstarted(() -> {});

  public SimulatedApiServerWorkload(ChaosWorkloadSettings load, long seed) {
    super(load, seed);
    this.prefix = "/registry/" + Long.toHexString(seed) + "/";
    this.watches = new ChaosApiStorageWatchers(prefix);
  }

  @Override
  public void start(ChaosEtcdCluster cluster, HistoryFile history) {
    watches.start(cluster, history);
    clients.start(
        cluster,
        history,
        seed,
        (number, random) ->
            number % CLIENTS_PER_EVENT_WRITER == CLIENTS_PER_EVENT_WRITER - 1
                ? new EventWriter(number)
                : new ObjectClient(number, random));
    compactor = Thread.ofVirtual().name("compactor").start(() -> compact(cluster));
  }

  /** A client that modifies objects. */
  private final class ObjectClient implements WorkloadClients.Client {
    private final ApiStepGenerator steps;

    ObjectClient(int number, RandomGenerator random) {
      this.steps = new ApiStepGenerator(prefix + "configmaps", "c" + number, random);
    }

    @Override
    public ClientOperation next() {
      return new ClientOperation.Api(steps.next());
    }

    @Override
    public void onOutcome(ClientOperation operation, OperationOutcome outcome) {
      if (operation instanceof ClientOperation.Api api) {
        steps.onOutcome(api.step(), outcome);
      }
    }
  }

  /** A client that creates Events, which are never updated. */
  private final class EventWriter implements WorkloadClients.Client {
    private final int number;
    private int count;

    EventWriter(int number) {
      this.number = number;
    }

    @Override
    public ClientOperation next() {
      String name = number + "." + count++;
      return new ClientOperation.Api(
          new ApiStep.Create(prefix + SimulatedApiServerClient.EVENTS.substring(1) + name, name));
    }
  }

  /** Compacts through each member in turn. If one is unavailable, the next one compacts instead. */
  private void compact(ChaosEtcdCluster cluster) {
    Deque<Long> revisions = new ArrayDeque<>();
    int round = 0;
    try {
      while (!stopped.await(COMPACT_EVERY_SECONDS, TimeUnit.SECONDS)) {
        var members = cluster.members();
        String member = members.get(round++ % members.size());
        try (var client =
            new KvClient(cluster.connect(member), WorkloadClients.CALL_TIMEOUT, RetryPolicy.NONE)) {
          revisions.add(client.range(KeyRange.single(prefix)).getHeader().getRevision());
          if (revisions.size() > RETAINED_INTERVALS) {
            client.compact(CompactionRequest.newBuilder().setRevision(revisions.remove()).build());
          }
        } catch (StatusRuntimeException unavailable) {
          // Skip this round; the next one uses another member.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void stop() throws InterruptedException {
    stopped.countDown();
    clients.stop();
    compactor.join();
  }

  /** Lists all objects and creates a final one through every member. */
  @Override
  public void finish(ChaosEtcdCluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    OperationOutcome last = new OperationOutcome.Unknown("there are no members");
    for (String member : cluster.members()) {
      try (var store = new ChaosOperationExecutor(cluster.connect(member), LAST_CALL_TIMEOUT)) {
        var list = new ApiStep.List(prefix + "configmaps");
        clients.call(store, new ClientOperation.Api(list), history);
        var create = new ApiStep.Create(prefix + "configmaps/last-" + member, "last-" + member);
        last = clients.call(store, new ClientOperation.Api(create), history);
      }
    }
    if (!(last instanceof OperationOutcome.Written written)) {
      throw new IOException("the store rejected a write after it was healed: " + last);
    }
    watches.finish(history, written.revision());
    compactPhysically(cluster, written.revision());
  }

  /**
   * Verifies that every member completes a physical compaction, whatever happened to its data
   * before.
   */
  private static void compactPhysically(ChaosEtcdCluster cluster, long newest)
      throws IOException, InterruptedException {
    long revision = newest - cluster.members().size();
    for (String member : cluster.members()) {
      var request =
          CompactionRequest.newBuilder().setRevision(++revision).setPhysical(true).build();
      try (var client =
          new KvClient(cluster.connect(member), COMPACTION_TIMEOUT, RetryPolicy.NONE)) {
        client.compact(request);
      } catch (StatusRuntimeException e) {
        throw new InvariantViolationException(
            member + " did not complete a physical compaction: " + e.getMessage());
      }
    }
  }
}
