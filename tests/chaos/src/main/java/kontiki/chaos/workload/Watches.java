package kontiki.chaos.workload;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import kontiki.chaos.cluster.Cluster;
import kontiki.chaos.history.Change;
import kontiki.chaos.history.Event;
import kontiki.chaos.history.HistoryFile;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.KvWatch;
import kontiki.kvstore.api.RetryPolicy;
import kontiki.kvstore.api.WatchListener;
import kontiki.kvstore.api.pb.WatchCreateRequest;

/**
 * Runs one watch per member on every key of a run, from its first revision. At the end it replays
 * each member's changes, and records the first member's as the run's change log. Start and finish
 * must be called from one thread; the watches record on their own threads.
 */
final class Watches {
  /** Generous, because the run cannot do without these calls and the host may be busy. */
  private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final int LEARNER_MILLIS = 200;
  private static final RetryPolicy RETRIES =
      new RetryPolicy(Integer.MAX_VALUE, Duration.ofMillis(20), Duration.ofMillis(500));

  /** Writes the last key and returns its revision. */
  interface LastWrite {
    long revision() throws IOException;
  }

  private final String prefix;
  private final List<Following> following = new ArrayList<>();
  private long firstRevision;
  private int count;

  Watches(String prefix) {
    this.prefix = prefix;
  }

  /** A watch that records its events and signals when it reaches a revision. */
  private final class Following implements WatchListener, AutoCloseable {
    private final HistoryFile history;
    private final int number;
    private final KvClient client;
    private volatile KvWatch watch;
    private volatile boolean closed;
    private final Consumer<Change> record;
    private final CountDownLatch arrived = new CountDownLatch(1);
    private volatile long reached;
    private volatile long destination = Long.MAX_VALUE;

    Following(Cluster cluster, String member, HistoryFile history, boolean asLog) {
      this.history = history;
      this.number = ++count;
      this.client = new KvClient(cluster.connect(member), CALL_TIMEOUT, RETRIES);
      if (asLog) {
        record = change -> history.append(new Event.Logged(history.nanos(), change));
      } else {
        record = change -> history.append(new Event.WatchSaw(history.nanos(), number, change));
        history.append(new Event.WatchOpened(history.nanos(), number, firstRevision, member));
      }
      this.watch = follow(firstRevision);
    }

    private KvWatch follow(long revision) {
      var range = KeyRange.prefix(prefix);
      return client.watch(
          WatchCreateRequest.newBuilder()
              .setKey(range.key())
              .setRangeEnd(range.end())
              .setStartRevision(revision)
              .setProgressNotify(true)
              .build(),
          this);
    }

    @Override
    public void onEvents(List<kontiki.kvstore.api.pb.Event> events, long revision) {
      for (var event : events) {
        var kv = event.getKv();
        boolean put = event.getType() == kontiki.kvstore.api.pb.Event.EventType.PUT;
        record.accept(
            new Change(
                kv.getModRevision(),
                put ? Change.Kind.PUT : Change.Kind.DELETE,
                text(kv.getKey()),
                put ? text(kv.getValue()) : ""));
        reached = kv.getModRevision();
      }
      arrive();
    }

    @Override
    public void onProgress(long revision) {
      history.append(new Event.WatchProgressed(history.nanos(), number, revision));
    }

    @Override
    public void onCompacted(long compactRevision) {
      onEnd(Status.OUT_OF_RANGE.withDescription("compacted at " + compactRevision));
    }

    @Override
    public void onEnd(Status reason) {
      if (reason.getCode() == Status.Code.FAILED_PRECONDITION) {
        askAgain();
        return;
      }
      String text = reason.getCode() + " " + reason.getDescription();
      history.append(new Event.WatchClosed(history.nanos(), number, text));
    }

    /**
     * Retries the watch. The member was replaced, and its replacement is still a learner, which
     * does not serve watches.
     */
    private void askAgain() {
      try {
        Thread.sleep(LEARNER_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      watch = follow(Math.max(firstRevision, reached + 1));
      if (closed) {
        watch.close();
      }
    }

    private void arrive() {
      if (reached >= destination) {
        arrived.countDown();
      }
    }

    boolean comesTo(long revision, long deadlineNanos) throws InterruptedException {
      destination = revision;
      arrive();
      return arrived.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /**
     * Waits for a revision. A healthy store delivers everything by the deadline, so any missing
     * changes count as lost.
     */
    void owes(long revision, long deadlineNanos) throws InterruptedException {
      if (!comesTo(revision, deadlineNanos)) {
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

  void start(Cluster cluster, HistoryFile history) {
    try (var client =
        new KvClient(cluster.connect(cluster.members().getFirst()), FINISH_TIMEOUT, RETRIES)) {
      firstRevision = client.range(KeyRange.single(prefix)).getHeader().getRevision() + 1;
    }
    for (String member : cluster.members()) {
      following.add(new Following(cluster, member, history, false));
    }
  }

  void finish(Cluster cluster, HistoryFile history, LastWrite last)
      throws IOException, InterruptedException {
    try {
      long revision = last.revision();
      long deadline = deadline();
      for (var each : following) {
        each.owes(revision, deadline);
      }
      var members = cluster.members();
      try (var log = new Following(cluster, members.getFirst(), history, true)) {
        if (!log.comesTo(revision, deadline())) {
          throw new IOException(
              "the store's change log stopped at revision " + log.reached + " of " + revision);
        }
      }
      deadline = deadline();
      for (String member : members.subList(1, members.size())) {
        try (var again = new Following(cluster, member, history, false)) {
          again.owes(revision, deadline);
        }
      }
      history.append(new Event.LogEnded(history.nanos(), revision));
    } finally {
      following.forEach(Following::close);
    }
  }

  private static long deadline() {
    return System.nanoTime() + FINISH_TIMEOUT.toNanos();
  }

  private static String text(ByteString bytes) {
    return bytes.toStringUtf8();
  }
}
