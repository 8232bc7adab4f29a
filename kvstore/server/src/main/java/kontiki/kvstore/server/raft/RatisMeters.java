package kontiki.kvstore.server.raft;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import kontiki.base.metrics.Histogram;
import kontiki.kvstore.server.raft.health.LatencyTracker;
import kontiki.kvstore.server.telemetry.RatisThreadNames;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.util.TimeDuration;

/**
 * A minimal metrics registry for Ratis. Ratis takes about ten timings per request; this class
 * records only the latencies of the log thread and makes the rest no-ops. Ratis loads it through
 * {@link java.util.ServiceLoader}, once for all members in a process. Thread-safe.
 */
public final class RatisMeters extends MetricRegistries {
  private static final Map<String, Histogram> LOG_SYNCS = new ConcurrentHashMap<>();
  private static final Map<String, Histogram> LOG_WRITES = new ConcurrentHashMap<>();
  private static final Map<String, LatencyTracker> LOG_LATENCIES = new ConcurrentHashMap<>();
  private static final String LOG_TASK_SUFFIX =
      String.format(SegmentedRaftLogMetrics.RAFT_LOG_TASK_EXECUTION_TIME, "");
  private static final String LOG_WRITE_TIME =
      String.format(SegmentedRaftLogMetrics.RAFT_LOG_TASK_EXECUTION_TIME, "writelog");
  private static final Timekeeper.Context NOT_TIMED = () -> 0;

  private final Map<MetricRegistryInfo, RatisMetricRegistry> registries = new ConcurrentHashMap<>();

  /** Called by {@link java.util.ServiceLoader}. */
  public RatisMeters() {}

  /** Returns the log sync latency of a member, given its Ratis name including the group. */
  static Histogram logSyncs(String member) {
    return LOG_SYNCS.computeIfAbsent(
        member, _ -> Histogram.seconds(Histogram.exponentialBuckets(0.001, 14)));
  }

  /** Returns the latency of writing one entry, without the sync. */
  static Histogram logWrites(String member) {
    return LOG_WRITES.computeIfAbsent(
        member, _ -> Histogram.seconds(Histogram.exponentialBuckets(0.001, 14)));
  }

  /** Returns the tracker of everything that a member's log thread does on the disk. */
  static LatencyTracker logLatency(String member) {
    return LOG_LATENCIES.computeIfAbsent(member, _ -> new LatencyTracker(System::nanoTime));
  }

  @Override
  public RatisMetricRegistry create(MetricRegistryInfo info) {
    return registries.computeIfAbsent(info, Registry::new);
  }

  @Override
  public boolean remove(MetricRegistryInfo info) {
    return registries.remove(info) != null;
  }

  @Override
  public void clear() {
    registries.clear();
  }

  @Override
  public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
    return Optional.ofNullable(registries.get(info));
  }

  @Override
  public Set<MetricRegistryInfo> getMetricRegistryInfos() {
    return Set.copyOf(registries.keySet());
  }

  @Override
  public Collection<RatisMetricRegistry> getMetricRegistries() {
    return List.copyOf(registries.values());
  }

  /** Reporters are not supported. */
  @Override
  public void addReporterRegistration(
      Consumer<RatisMetricRegistry> start, Consumer<RatisMetricRegistry> stop) {
    throw new UnsupportedOperationException("reporters are not supported: use /metrics");
  }

  @Override
  public void enableJmxReporter() {
    throw new UnsupportedOperationException("JMX reporting is not supported: use /metrics");
  }

  @Override
  public void enableConsoleReporter(TimeDuration rate) {
    throw new UnsupportedOperationException("console reporting is not supported: use /metrics");
  }

  private record Registry(MetricRegistryInfo info) implements RatisMetricRegistry {
    @Override
    public Timekeeper timer(String name) {
      String member = info.getPrefix();
      if (name.equals(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME)) {
        return timing(logSyncs(member)::record);
      }
      if (name.equals(SegmentedRaftLogMetrics.RAFT_LOG_FLUSH_TIME)) {
        return timing(logLatency(member)::record);
      }
      if (!name.endsWith(LOG_TASK_SUFFIX)) {
        return () -> NOT_TIMED;
      }
      LatencyTracker latency = logLatency(member);
      LongConsumer durations = name.equals(LOG_WRITE_TIME) ? logWrites(member)::record : _ -> {};
      Timekeeper task =
          timing(nanos -> {
            latency.finish();
            durations.accept(nanos);
          });
      return () -> {
        latency.begin();
        return task.time();
      };
    }

    private static Timekeeper timing(LongConsumer durations) {
      return () -> {
        long startNanos = System.nanoTime();
        return () -> {
          long elapsed = System.nanoTime() - startNanos;
          durations.accept(elapsed);
          return elapsed;
        };
      };
    }

    @Override
    public LongCounter counter(String name) {
      return new Counter();
    }

    /** Gauges are never read. */
    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gauge) {}

    @Override
    public boolean remove(String name) {
      return false;
    }

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
      return info;
    }
  }

  private static final class Counter implements LongCounter {
    private final LongAdder count = new LongAdder();

    @Override
    public void inc(long n) {
      // The only call that Ratis makes on its commit thread.
      RatisThreadNames.renameCurrent();
      count.add(n);
    }

    @Override
    public void dec(long n) {
      count.add(-n);
    }

    @Override
    public long getCount() {
      return count.sum();
    }
  }
}
