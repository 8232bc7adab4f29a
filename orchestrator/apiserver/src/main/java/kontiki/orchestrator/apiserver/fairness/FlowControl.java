package kontiki.orchestrator.apiserver.fairness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Level;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Route;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.SeatRequest;
import kontiki.orchestrator.apiserver.fairness.SeatAllocator.Demand;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.WorkEstimate;
import kontiki.orchestrator.apiserver.status.ApiErrors;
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
  static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /** The interval between seat demand samples. */
  static final long SAMPLE_MILLIS = 200;

  /** The number of samples between adjustments of lending and borrowing: ten seconds. */
  static final int SAMPLES_PER_PERIOD = 50;

  /** A sample that finds no request stands for this many intervals. */
  private static final int IDLE_INTERVALS = 5;

  /** The largest fraction of a level's nominal seats that one request may occupy. */
  private static final double MAX_SEAT_FRACTION = 0.15;

  private static final long RETRY_AFTER_SECONDS = 1;

  private final int seats;
  private final WatchCache schemas;
  private final WatchCache levels;
  private final FlowControlDefaults policy;
  private final ReentrantLock rebuildLock = new ReentrantLock();
  private volatile CachedConfig current = new CachedConfig(-1, FlowControlConfig.NONE);
  private int samples;

  /**
   * @param changes the number of changes the caches had seen when it was built
   */
  private record CachedConfig(long changes, FlowControlConfig configuration) {}

  /**
   * @param seats the total for all priority levels
   */
  public FlowControl(int seats, WatchCache schemas, WatchCache levels, FlowControlDefaults policy) {
    this.seats = seats;
    this.schemas = schemas;
    this.levels = levels;
    this.policy = policy;
  }

  /** A request classified by flow schema and priority level. */
  public static final class Flow {
    private final Route route;
    private final AuthorizationAttributes request;

    private Flow(Route route, AuthorizationAttributes request) {
      this.route = route;
      this.request = request;
    }

    /** Returns the flow schema's UID, or an empty string if it is not stored. */
    public String schemaUid() {
      return route.schema().uid();
    }

    public String levelUid() {
      return route.level().settings().uid();
    }

    /**
     * Acquires seats, queuing if necessary.
     *
     * @param work the estimated work; 1 seat for most requests
     * @throws StatusException 429 if the request cannot be queued or the wait times out
     */
    public Permit acquire(WorkEstimate work) throws InterruptedException {
      Level level = route.level();
      int maxSeats = Math.max(1, (int) Math.ceil(level.bounds().nominal() * MAX_SEAT_FRACTION));
      SeatRequest seatRequest = level.limiter().newRequest(Math.clamp(work.seats(), 1, maxSeats));
      FlowSchemaCounters counters = route.counters();
      counters.waits.record(seatRequest.tryStart() ? 0 : await(seatRequest, counters));
      return new Permit(seatRequest, counters, work.lingerNanos());
    }

    /** Waits in the queue and returns the wait time in nanoseconds. */
    private long await(SeatRequest seatRequest, FlowSchemaCounters counters)
        throws InterruptedException {
      long startNanos = System.nanoTime();
      Outcome outcome;
      counters.inQueue.increment();
      try {
        outcome = seatRequest.await(route.schema().flowHash(request), MAX_WAIT_NANOS);
      } finally {
        counters.inQueue.decrement();
      }
      if (outcome != Outcome.STARTED) {
        counters.recordRejection(outcome);
        throw ApiErrors.tooManyRequests(
            "too many requests, please try again later", RETRY_AFTER_SECONDS);
      }
      return System.nanoTime() - startNanos;
    }
  }

  /** The seats held by a request. Closing releases them and is idempotent. */
  public static final class Permit implements AutoCloseable {
    /** The permit for requests that flow control does not limit. */
    public static final Permit UNLIMITED =
        new Permit(new PriorityLevel(null).newRequest(0), new FlowSchemaCounters(), 0);

    private final SeatRequest seatRequest;
    private final FlowSchemaCounters counters;
    private final long lingerNanos;
    private boolean closed;

    /** The seats stay occupied for {@code lingerNanos} after the request finishes. */
    private Permit(SeatRequest seatRequest, FlowSchemaCounters counters, long lingerNanos) {
      this.seatRequest = seatRequest;
      this.counters = counters;
      this.lingerNanos = lingerNanos;
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        counters.finished.increment();
        if (lingerNanos == 0) {
          seatRequest.close();
        } else {
          CompletableFuture.delayedExecutor(lingerNanos, TimeUnit.NANOSECONDS)
              .execute(seatRequest::close);
        }
      }
    }
  }

  public Flow flowOf(AuthorizationAttributes request) {
    return new Flow(configuration().classify(request), request);
  }

  FlowControlConfig configuration() {
    CachedConfig cached = current;
    long changes = schemas.changes() + levels.changes();
    // One thread rebuilds while the others keep using the previous configuration.
    boolean first = cached.configuration().routes().isEmpty();
    if (cached.changes() == changes || (!first && !rebuildLock.tryLock())) {
      return cached.configuration();
    }
    if (first) {
      rebuildLock.lock();
    }
    try {
      if (current.changes() != changes) {
        current =
            new CachedConfig(
                changes,
                current
                    .configuration()
                    .next(
                        seats,
                        FlowControlConfig.withDefaults(objects(schemas), policy.schemas()),
                        FlowControlConfig.withDefaults(objects(levels), policy.levels())));
      }
      return current.configuration();
    } finally {
      rebuildLock.unlock();
    }
  }

  private static List<JsonObject> objects(WatchCache cache) {
    return cache.all().stream().map(CachedObject::tree).toList();
  }

  /**
   * Samples the demand and periodically redistributes the seats. Only one thread may call it.
   *
   * @return the number of sample intervals until the next call
   */
  int tick() {
    List<Level> all = configuration().levels();
    int intervals =
        all.stream().allMatch(level -> level.limiter().demand() == 0) ? IDLE_INTERVALS : 1;
    all.forEach(level -> level.demand().sample(level.limiter().demand(), intervals));
    samples += intervals;
    if (samples >= SAMPLES_PER_PERIOD) {
      samples = 0;
      redistribute(all);
    }
    return intervals;
  }

  private void redistribute(List<Level> all) {
    List<Demand> demands = new ArrayList<>();
    for (Level level : all) {
      demands.add(level.demand().finishPeriod(level.bounds()));
    }
    List<Integer> limits = SeatAllocator.divide(seats, demands);
    for (int i = 0; i < limits.size(); i++) {
      if (!all.get(i).settings().exempt()) {
        all.get(i).limiter().limit(limits.get(i));
      }
    }
  }

  public void writeMetrics(MetricsWriter out) {
    FlowControlMetrics.write(configuration(), out);
  }
}
