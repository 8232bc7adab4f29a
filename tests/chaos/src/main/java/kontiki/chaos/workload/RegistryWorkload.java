package kontiki.chaos.workload;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.fault.MisconductException;
import kontiki.chaos.history.ApiStep;
import kontiki.chaos.history.HistoryFile;
import kontiki.chaos.history.Operation;
import kontiki.chaos.history.Outcome;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.pb.CompactionRequest;

/**
 * Sends the requests that API servers send to their datastore; see {@link RegistryClient}. Events
 * expire, and the store is compacted periodically.
 */
public final class RegistryWorkload implements Workload {
  private static final Duration LAST_CALL_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration FREED = Duration.ofMinutes(2);
  private static final int COMPACT_EVERY_SECONDS = 3;

  /**
   * A revision is compacted this many intervals later, so that members that are briefly down still
   * have it.
   */
  private static final int KEPT = 6;

  /** One in this many clients writes Events. */
  private static final int CLIENTS_PER_RECORDER = 4;

  private final long seed;
  private final String prefix;
  private final Clients clients;
  private final RegistryWatches watches;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private Thread compactor = Thread.ofVirtual().unstarted(() -> {});

  public RegistryWorkload(Load load, long seed) {
    this.seed = seed;
    this.prefix = "/registry/" + Long.toHexString(seed) + "/";
    this.clients = new Clients(load);
    this.watches = new RegistryWatches(prefix);
  }

  @Override
  public void start(Cluster cluster, HistoryFile history) {
    watches.start(cluster, history);
    clients.start(
        cluster,
        history,
        seed,
        (number, random) ->
            number % CLIENTS_PER_RECORDER == CLIENTS_PER_RECORDER - 1
                ? new Recorder(number)
                : new Objects(number, random));
    compactor = Thread.ofVirtual().name("compactor").start(() -> compact(cluster));
  }

  /** A client that modifies objects. */
  private final class Objects implements Clients.Client {
    private final ObjectSteps steps;

    Objects(int number, RandomGenerator random) {
      this.steps = new ObjectSteps(prefix + "configmaps", "c" + number, random);
    }

    @Override
    public Operation next() {
      return new Operation.Api(steps.next());
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {
      if (operation instanceof Operation.Api api) {
        steps.ended(api.step(), outcome);
      }
    }
  }

  /** A client that creates Events, which are never updated. */
  private final class Recorder implements Clients.Client {
    private final int number;
    private int count;

    Recorder(int number) {
      this.number = number;
    }

    @Override
    public Operation next() {
      String name = number + "." + count++;
      return new Operation.Api(
          new ApiStep.Create(prefix + RegistryClient.EVENTS.substring(1) + name, name));
    }

    @Override
    public void ended(Operation operation, Outcome outcome) {
      // The next Event has a new name, whatever the outcome.
    }
  }

  /** Compacts through each member in turn. If one is unavailable, the next one compacts instead. */
  private void compact(Cluster cluster) {
    Deque<Long> revisions = new ArrayDeque<>();
    int turn = 0;
    try {
      while (!stopped.await(COMPACT_EVERY_SECONDS, TimeUnit.SECONDS)) {
        var members = cluster.members();
        String member = members.get(turn++ % members.size());
        try (var client =
            new KvClient(cluster.connect(member), Clients.CALL_TIMEOUT, RetryPolicy.NONE)) {
          revisions.add(client.range(KeyRange.single(prefix)).getHeader().getRevision());
          if (revisions.size() > KEPT) {
            client.compact(CompactionRequest.newBuilder().setRevision(revisions.remove()).build());
          }
        } catch (StatusRuntimeException struck) {
          // Skip this round; the next one uses another member.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Progress progress() {
    return clients.progress();
  }

  @Override
  public void stop() throws InterruptedException {
    stopped.countDown();
    clients.stop();
    compactor.join();
  }

  /** Lists all objects and creates a final one through every member. */
  @Override
  public void finish(Cluster cluster, HistoryFile history)
      throws IOException, InterruptedException {
    Outcome last = new Outcome.Unknown("there are no members");
    for (String member : cluster.members()) {
      try (var store = new StoreClient(cluster.connect(member), LAST_CALL_TIMEOUT)) {
        var list = new ApiStep.List(prefix + "configmaps");
        clients.call(store, new Operation.Api(list), history);
        var create = new ApiStep.Create(prefix + "configmaps/last-" + member, "last-" + member);
        last = clients.call(store, new Operation.Api(create), history);
      }
    }
    if (!(last instanceof Outcome.Written written)) {
      throw new IOException("the store rejected a write after it was healed: " + last);
    }
    watches.finish(history, written.revision());
    freeSpace(cluster, written.revision());
  }

  /**
   * Verifies that every member completes a physical compaction, whatever happened to its data
   * before.
   */
  private static void freeSpace(Cluster cluster, long newest)
      throws IOException, InterruptedException {
    long revision = newest - cluster.members().size();
    for (String member : cluster.members()) {
      var request =
          CompactionRequest.newBuilder().setRevision(++revision).setPhysical(true).build();
      try (var client = new KvClient(cluster.connect(member), FREED, RetryPolicy.NONE)) {
        var unused = client.compact(request);
      } catch (StatusRuntimeException e) {
        throw new MisconductException(
            member + " did not complete a physical compaction: " + e.getMessage());
      }
    }
  }
}
