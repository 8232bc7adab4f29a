package kontiki.chaos.workload;

import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.chaos.cluster.ChaosEtcdCluster;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.HistoryEvent;
import kontiki.chaos.history.HistoryFile;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.Event;

/**
 * Runs one watch per member on every key of a run, from its first revision. At the end it replays
 * each member's changes, and records the first member's as the run's change log. Start and finish
 * must be called from one thread; the watches record on their own threads.
 */
final class RegisterWatches {
  /** Generous, because the run cannot do without these calls and the host may be busy. */
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final int LEARNER_RETRY_MILLIS = 200;
  private static final RetryPolicy RETRIES =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(20), Duration.ofMillis(500));

  /** Writes the last key and returns its revision. */
  interface LastWrite {
    long revision() throws IOException;
  }

  private final String prefix;
  private final List<MemberWatch> watches = new ArrayList<>();
  private long firstRevision;
  private int count;

  RegisterWatches(String prefix) {
    this.prefix = prefix;
  }

  /** A watch that records its events and signals when it reaches a revision. */
  private final class MemberWatch implements WatchListener, AutoCloseable {
    private final HistoryFile history;
    private final int number;
    private final KvClient client;
    private volatile KvWatch watch;
    private volatile boolean closed;
    private final Consumer<Change> record;
    private final CountDownLatch targetReached = new CountDownLatch(1);
    private volatile long reached;
    private volatile long targetRevision = Long.MAX_VALUE;

    MemberWatch(ChaosEtcdCluster cluster, String member, HistoryFile history, boolean asLog) {
      this.history = history;
      this.number = ++count;
      this.client = new KvClient(cluster.connect(member), CALL_TIMEOUT, RETRIES);
      if (asLog) {
        record = change -> history.append(new HistoryEvent.Logged(history.nanos(), change));
      } else {
        record =
            change -> history.append(new HistoryEvent.WatchSaw(history.nanos(), number, change));
        history.append(
            new HistoryEvent.WatchOpened(history.nanos(), number, firstRevision, member));
      }
      this.watch = openWatch(firstRevision);
    }

    private KvWatch openWatch(long revision) {
      return client.watch(EtcdMessages.watchPrefix(prefix, revision).build(), this);
    }

    @Override
    public void onEvents(List<Event> events, long revision) {
      for (var event : events) {
        record.accept(EtcdMessages.change(event));
        reached = event.getKv().getModRevision();
      }
      signalIfReached();
    }

    @Override
    public void onProgress(long revision) {
      history.append(new HistoryEvent.WatchProgressed(history.nanos(), number, revision));
    }

    @Override
    public void onCompacted(long compactRevision) {
      onEnd(Status.OUT_OF_RANGE.withDescription("compacted at " + compactRevision));
    }

    @Override
    public void onEnd(Status reason) {
      if (reason.getCode() == Status.Code.FAILED_PRECONDITION) {
        retryWatch();
        return;
      }
      String text = reason.getCode() + " " + reason.getDescription();
      history.append(new HistoryEvent.WatchClosed(history.nanos(), number, text));
    }

    /** Retries, because the member's replacement is still a learner, which serves no watches. */
    private void retryWatch() {
      try {
        Thread.sleep(LEARNER_RETRY_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      watch = openWatch(Math.max(firstRevision, reached + 1));
      if (closed) {
        watch.close();
      }
    }

    private void signalIfReached() {
      if (reached >= targetRevision) {
        targetReached.countDown();
      }
    }

    boolean awaitRevision(long revision, long deadlineNanos) throws InterruptedException {
      targetRevision = revision;
      signalIfReached();
      return targetReached.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /**
     * Waits for a revision. A healthy store delivers everything by the deadline, so any missing
     * changes count as lost.
     */
    void requireRevision(long revision, long deadlineNanos) throws InterruptedException {
      if (!awaitRevision(revision, deadlineNanos)) {
        onProgress(revision);
      }
    }

    @Override
    public void close() {
      closed = true;
      watch.close();
      client.close();
    }
  }

  void start(ChaosEtcdCluster cluster, HistoryFile history) {
    try (var client =
        new KvClient(cluster.connect(cluster.members().getFirst()), FINISH_TIMEOUT, RETRIES)) {
      firstRevision = client.range(KeyRange.single(prefix)).getHeader().getRevision() + 1;
    }
    for (String member : cluster.members()) {
      watches.add(new MemberWatch(cluster, member, history, false));
    }
  }

  void finish(ChaosEtcdCluster cluster, HistoryFile history, LastWrite last)
      throws IOException, InterruptedException {
    try {
      long revision = last.revision();
      long deadline = deadline();
      for (var each : watches) {
        each.requireRevision(revision, deadline);
      }
      var members = cluster.members();
      try (var log = new MemberWatch(cluster, members.getFirst(), history, true)) {
        if (!log.awaitRevision(revision, deadline())) {
          throw new IOException(
              "the store's change log stopped at revision " + log.reached + " of " + revision);
        }
      }
      deadline = deadline();
      for (String member : members.subList(1, members.size())) {
        try (var replay = new MemberWatch(cluster, member, history, false)) {
          replay.requireRevision(revision, deadline);
        }
      }
      history.append(new HistoryEvent.LogEnded(history.nanos(), revision));
    } finally {
      watches.forEach(MemberWatch::close);
    }
  }

  private static long deadline() {
    return System.nanoTime() + FINISH_TIMEOUT.toNanos();
  }
}
