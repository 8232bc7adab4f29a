package kontiki.chaos.workload;

import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.Event;

/**
 * Runs one watch per member on all objects, as API servers do, while the store is being compacted.
 * The first watch to receive a revision writes it to the run's change log, which by then contains
 * all earlier revisions. A watch that falls behind a compaction is restarted.
 */
final class ChaosApiStorageWatchers {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration DELIVERY_TIMEOUT = Duration.ofMinutes(1);
  private static final int LEARNER_RETRY_MILLIS = 200;
  private static final RetryPolicy RETRIES =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(20), Duration.ofMillis(500));

  private final String prefix;
  private final List<MemberWatch> watches = new ArrayList<>();
  private long first;
  private long logged;
  private long progressRevision;
  private boolean stopped;

  /** Whether the store compacted changes that no watch had received yet. */
  private boolean hasGap;

  ChaosApiStorageWatchers(String prefix) {
    this.prefix = prefix;
  }

  void start(ChaosEtcdCluster cluster, HistoryFile history) {
    try (var client =
        new KvClient(cluster.connect(cluster.members().getFirst()), CALL_TIMEOUT, RETRIES)) {
      first = client.range(KeyRange.single(prefix)).getHeader().getRevision() + 1;
    }
    for (String member : cluster.members()) {
      watches.add(new MemberWatch(cluster, member, history, first));
    }
  }

  /** Waits for every watch to reach the run's last revision. Late changes count as lost. */
  void finish(HistoryFile history, long last) throws InterruptedException {
    long deadline = System.nanoTime() + DELIVERY_TIMEOUT.toNanos();
    synchronized (this) {
      for (var each : watches) {
        while (each.reached < last && System.nanoTime() < deadline) {
          TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        if (each.reached < last) {
          each.onProgress(last);
        }
      }
      stopped = true;
      if (!hasGap) {
        history.append(
            new HistoryEvent.LogEnded(history.nanos(), Math.max(logged, progressRevision)));
      }
    }
    watches.forEach(MemberWatch::close);
  }

  /** One member's watch. It writes to the history only under the lock shared by all watches. */
  private final class MemberWatch implements WatchListener, AutoCloseable {
    private final HistoryFile history;
    private final String member;
    private final KvClient client;
    private int number;
    private long reached;
    private volatile KvWatch watch;

    MemberWatch(ChaosEtcdCluster cluster, String member, HistoryFile history, long from) {
      this.history = history;
      this.member = member;
      this.client = new KvClient(cluster.connect(member), CALL_TIMEOUT, RETRIES);
      this.watch = openWatch(from);
    }

    private KvWatch openWatch(long from) {
      synchronized (ChaosApiStorageWatchers.this) {
        number = history.newProcess();
        history.append(new HistoryEvent.WatchOpened(history.nanos(), number, from, member));
      }
      return client.watch(EtcdMessages.watchPrefix(prefix, from).setPrevKv(true).build(), this);
    }

    @Override
    public void onEvents(List<Event> events, long revision) {
      synchronized (ChaosApiStorageWatchers.this) {
        if (stopped) {
          return;
        }
        long before = logged;
        for (var event : events) {
          var change = EtcdMessages.change(event);
          history.append(new HistoryEvent.WatchSaw(history.nanos(), number, change));
          if (change.revision() > before) {
            history.append(new HistoryEvent.Logged(history.nanos(), change));
            logged = change.revision();
          }
          reached = change.revision();
        }
        ChaosApiStorageWatchers.this.notifyAll();
      }
    }

    @Override
    public void onProgress(long revision) {
      synchronized (ChaosApiStorageWatchers.this) {
        if (!stopped) {
          history.append(new HistoryEvent.WatchProgressed(history.nanos(), number, revision));
          progressRevision = Math.max(progressRevision, revision);
        }
      }
    }

    @Override
    public void onCompacted(long compactRevision) {
      synchronized (ChaosApiStorageWatchers.this) {
        hasGap |= compactRevision > logged;
      }
      recordClose("compacted at " + compactRevision);
      watch = openWatch(compactRevision + 1);
    }

    @Override
    public void onEnd(Status reason) {
      recordClose(reason.getCode() + " " + reason.getDescription());
      if (reason.getCode() == Status.Code.FAILED_PRECONDITION) {
        retryWatch();
      }
    }

    private void recordClose(String reason) {
      synchronized (ChaosApiStorageWatchers.this) {
        if (!stopped) {
          history.append(new HistoryEvent.WatchClosed(history.nanos(), number, reason));
        }
      }
    }

    /** Retries, because the member's replacement is still a learner, which serves no watches. */
    private void retryWatch() {
      try {
        Thread.sleep(LEARNER_RETRY_MILLIS);
        watch = openWatch(Math.max(first, reached + 1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void close() {
      watch.close();
      client.close();
    }
  }
}
