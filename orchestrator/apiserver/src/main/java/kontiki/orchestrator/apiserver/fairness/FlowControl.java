package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.fairness.FlowConfiguration.Lane;
import kontiki.orchestrator.apiserver.fairness.FlowConfiguration.Level;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Claim;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;
import kontiki.orchestrator.apiserver.fairness.SeatShares.Demand;
import kontiki.orchestrator.apiserver.fairness.Watches.Work;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * API Priority and Fairness. Limits the number of concurrent requests and queues the rest,
 * according to the cluster's FlowSchema and PriorityLevelConfiguration objects, so that a flood
 * from one user or of one kind never starves the others.
 *
 * <p>Thread-safe. A request that does not have to wait costs one schema lookup and a few atomic
 * operations.
 */
public final class FlowControl {
  /** The maximum time a request waits in a queue, as in Kubernetes. */
  static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The interval between seat demand samples. */
  static final long SAMPLE_MILLIS = 200;

  /** The number of samples between adjustments of lending and borrowing: ten seconds. */
  static final int SAMPLES_PER_PERIOD = 50;

  /** The largest fraction of a level's nominal seats that one request may occupy. */
  private static final double WIDEST = 0.15;

  private static final long RETRY_AFTER_SECONDS = 1;

  private final int seats;
  private final WatchCache schemas;
  private final WatchCache levels;
  private final FlowPolicy policy;
  private final ReentrantLock building = new ReentrantLock();
  private volatile Current current = new Current(-1, FlowConfiguration.NONE);
  private int samples;

  /**
   * @param changes the number of changes the caches had seen when it was built
   */
  private record Current(long changes, FlowConfiguration configuration) {}

  /**
   * @param seats the total for all priority levels
   */
  public FlowControl(int seats, WatchCache schemas, WatchCache levels, FlowPolicy policy) {
    this.seats = seats;
    this.schemas = schemas;
    this.levels = levels;
    this.policy = policy;
  }

  /** A request classified by flow schema and priority level. */
  public static final class Flow {
    private final Lane lane;
    private final Attributes request;

    private Flow(Lane lane, Attributes request) {
      this.lane = lane;
      this.request = request;
    }

    /** Returns the flow schema's UID, or an empty string if it is not stored. */
    public String schemaUid() {
      return lane.schema().uid();
    }

    public String levelUid() {
      return lane.level().settings().uid();
    }

    /**
     * Acquires seats, queuing if necessary.
     *
     * @param work the estimated work; 1 seat for most requests
     * @throws StatusException 429 if the request cannot be queued or the wait times out
     */
    public Permit enter(Work work) throws InterruptedException {
      Level level = lane.level();
      int widest = Math.max(1, (int) Math.ceil(level.bounds().nominal() * WIDEST));
      Claim claim = level.line().claim(Math.clamp(work.seats(), 1, widest));
      FlowCounters counters = lane.counters();
      if (!claim.tryStart()) {
        await(claim, counters);
      }
      counters.dispatched.increment();
      return new Permit(claim, counters, work.lingerNanos());
    }

    private void await(Claim claim, FlowCounters counters) throws InterruptedException {
      long since = System.nanoTime();
      Outcome outcome;
      counters.inQueue.increment();
      try {
        outcome = claim.await(lane.schema().flow(request), WAIT_NANOS);
      } finally {
        counters.inQueue.decrement();
      }
      if (outcome != Outcome.STARTED) {
        counters.refused(outcome);
        throw Failures.tooManyRequests(
            "too many requests, please try again later", RETRY_AFTER_SECONDS);
      }
      counters.waited(System.nanoTime() - since);
    }
  }

  /** The seats held by a request. Closing releases them and is idempotent. */
  public static final class Permit implements AutoCloseable {
    /** The permit for requests that flow control does not limit. */
    public static final Permit FREE =
        new Permit(new PriorityLevel(null).claim(0), new FlowCounters(), 0);

    private final Claim claim;
    private final FlowCounters counters;
    private final long lingerNanos;
    private boolean closed;

    /**
     * @param lingerNanos how long the seats stay occupied after the request finishes
     */
    private Permit(Claim claim, FlowCounters counters, long lingerNanos) {
      this.claim = claim;
      this.counters = counters;
      this.lingerNanos = lingerNanos;
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        counters.ended.increment();
        if (lingerNanos == 0) {
          claim.close();
        } else {
          CompletableFuture.delayedExecutor(lingerNanos, TimeUnit.NANOSECONDS)
              .execute(claim::close);
        }
      }
    }
  }

  public Flow flowOf(Attributes request) {
    return new Flow(configuration().laneOf(request), request);
  }

  FlowConfiguration configuration() {
    Current now = current;
    long changes = schemas.changes() + levels.changes();
    // One thread rebuilds while the others keep using the previous configuration.
    boolean first = now.configuration().lanes().isEmpty();
    if (now.changes() == changes || (!first && !building.tryLock())) {
      return now.configuration();
    }
    if (first) {
      building.lock();
    }
    try {
      if (current.changes() != changes) {
        current =
            new Current(
                changes,
                current
                    .configuration()
                    .next(
                        seats,
                        FlowConfiguration.complete(objects(schemas), policy.schemas()),
                        FlowConfiguration.complete(objects(levels), policy.levels())));
      }
      return current.configuration();
    } finally {
      building.unlock();
    }
  }

  private static List<JsonObject> objects(WatchCache cache) {
    return cache.snapshot("").objects().stream().map(CachedObject::tree).toList();
  }

  /**
   * Samples the demand and periodically redistributes the seats. Must be called from one thread.
   */
  void tick() {
    List<Level> all = configuration().levels();
    all.forEach(level -> level.demand().sample(level.line().demand()));
    samples++;
    if (samples < SAMPLES_PER_PERIOD) {
      return;
    }
    samples = 0;
    List<Demand> demands = new ArrayList<>();
    for (Level level : all) {
      demands.add(level.demand().next(level.bounds()));
    }
    List<Integer> divided = SeatShares.divide(seats, demands);
    for (int i = 0; i < divided.size(); i++) {
      if (!all.get(i).settings().exempt()) {
        all.get(i).line().limit(divided.get(i));
      }
    }
  }

  /** Returns the metrics in Prometheus text format. */
  public String metrics() {
    return FlowMetrics.text(configuration());
  }
}
