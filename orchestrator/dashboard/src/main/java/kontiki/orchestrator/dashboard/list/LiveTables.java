package kontiki.orchestrator.dashboard.list;

import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;

/** Opens live tables on demand, and closes those that are no longer read. Thread-safe. */
public final class LiveTables<T> implements AutoCloseable {
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
  private static final int SWEEP_SECONDS = 5;

  private record Open<T>(LiveTable<T> table, Instant lastRead) {}

  private final ClusterAccess cluster;
  private final LiveTable.Projection<T> projection;
  private final int maxTables;
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

  /** The least recently read table is first. */
  private final SequencedMap<LiveTable.Key, Open<T>> tables = new LinkedHashMap<>();

  public LiveTables(ClusterAccess cluster, LiveTable.Projection<T> projection, int maxTables) {
    this.cluster = cluster;
    this.projection = projection;
    this.maxTables = maxTables;
    var _ =
        sweeper.scheduleWithFixedDelay(
            this::closeUnused, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
  }

  public synchronized LiveTable<T> get(LiveTable.Key key) {
    Open<T> open = tables.get(key);
    LiveTable<T> table = open == null ? new LiveTable<>(cluster, key, projection) : open.table();
    tables.putLast(key, new Open<>(table, cluster.clock().instant()));
    if (open == null) {
      table.start();
      closeUnused();
    }
    return table;
  }

  private synchronized void closeUnused() {
    Instant oldest = cluster.clock().instant().minus(IDLE_TIMEOUT);
    for (Iterator<Open<T>> all = tables.values().iterator(); all.hasNext(); ) {
      Open<T> open = all.next();
      if (tables.size() > maxTables || open.lastRead().isBefore(oldest) || sweeper.isShutdown()) {
        open.table().close();
        all.remove();
      }
    }
  }

  @Override
  public void close() {
    sweeper.shutdownNow();
    closeUnused();
  }
}
