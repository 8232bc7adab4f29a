package kontiki.bench.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.bench.ProgressReporter;

/**
 * Drives one round of closed-loop load: each client sends its next request when the previous one
 * completes, or at its next paced slot. Clients are objects, not threads; the response callback
 * sends the next request from the connection's event loop.
 */
final class ClosedLoopDriver {
  /** How often the waiting thread checks for progress. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** The delay after a failed request, so that a server that rejects requests is not flooded. */
  private static final Duration ERROR_BACKOFF = Duration.ofMillis(10);

  /** How long to wait for canceled calls to complete. */
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(1);

  /** The error code for a call that did not complete even after it was canceled. */
  private static final String NO_ANSWER = "NO_ANSWER";

  private final List<Client> clients = new ArrayList<>();
  private final List<BenchConnectionStats> stats = new ArrayList<>();
  private final RoundLimits limits;
  private final RequestPacer pacer;
  private final ProgressReporter progress;
  private final AtomicLong sent = new AtomicLong();
  private final CountDownLatch activeClients;
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1,
          Thread.ofPlatform().daemon().name("bench-timer").factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean stopping;
  private volatile boolean closed;
  private long start;
  private long end;

  /**
   * @param requests one per client; they are closed when the round ends
   * @param connections the number of connections; clients are assigned round-robin, as in {@link
   *     KvBenchTarget#channel}
   */
  ClosedLoopDriver(
      List<? extends BenchOperation> requests,
      int connections,
      RoundLimits limits,
      RequestPacer pacer,
      ProgressReporter progress) {
    this.limits = limits;
    this.pacer = pacer;
    this.progress = progress;
    this.activeClients = new CountDownLatch(requests.size());
    for (int i = 0; i < connections; i++) {
      stats.add(new BenchConnectionStats(pacer.intervalNanos()));
    }
    for (int i = 0; i < requests.size(); i++) {
      clients.add(new Client(requests.get(i), stats.get(i % connections)));
    }
  }

  /** Runs the round. Interrupting the benchmark ends it early. */
  RoundResult run() throws InterruptedException {
    start = System.nanoTime();
    end = start + limits.time().toNanos();
    try {
      for (int i = 0; i < clients.size(); i++) {
        clients.get(i).begin(i);
      }
      await();
      long length = Math.min(System.nanoTime(), end) - start;
      closed = true;
      return BenchConnectionStats.toRoundResult(stats, length / 1e9);
    } finally {
      closed = true;
      timer.shutdownNow();
      clients.forEach(client -> client.request.close());
    }
  }

  private void await() throws InterruptedException {
    long stallTimeoutNanos = limits.stallTimeout().toNanos() + 2 * pacer.intervalNanos();
    long lastFinished = -1;
    long lastProgressNanos = start;
    while (!activeClients.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
      long now = System.nanoTime();
      long finished =
          completedOperations() + stats.stream().mapToLong(BenchConnectionStats::failures).sum();
      if (finished != lastFinished) {
        lastFinished = finished;
        lastProgressNanos = now;
      }
      progress.show(completedOperations(), (now - start) / 1e9);
      if (progress.isInterrupted() || now - lastProgressNanos > stallTimeoutNanos) {
        cancelAll();
        return;
      }
    }
  }

  private void cancelAll() throws InterruptedException {
    stopping = true;
    clients.forEach(client -> client.request.cancel());
    boolean allStopped = activeClients.await(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    if (!allStopped) {
      clients.stream()
          .filter(client -> client.outstanding)
          .forEach(client -> client.connectionStats.recordFailure(NO_ANSWER));
    }
  }

  private long completedOperations() {
    return stats.stream().mapToLong(BenchConnectionStats::operations).sum();
  }

  private final class Client implements BenchOperation.Callback {
    private final BenchOperation request;
    private final BenchConnectionStats connectionStats;
    private volatile long slot;
    private volatile long sentAt;
    private volatile boolean outstanding;

    Client(BenchOperation request, BenchConnectionStats connectionStats) {
      this.request = request;
      this.connectionStats = connectionStats;
    }

    void begin(int index) {
      if (pacer.isUnlimited()) {
        send();
      } else {
        sendAt(pacer.firstSlot(start, index, clients.size()));
      }
    }

    /** Schedules the next request at the given time, unless that is after the end of the round. */
    private void sendAt(long time) {
      slot = time;
      if (time >= end) {
        activeClients.countDown();
      } else {
        sendAfter(time - System.nanoTime());
      }
    }

    private void sendAfter(long nanos) {
      var _ = timer.schedule(this::send, nanos, TimeUnit.NANOSECONDS);
    }

    private void send() {
      long now = System.nanoTime();
      if (stopping || now >= end || sent.getAndIncrement() >= limits.operations()) {
        activeClients.countDown();
        return;
      }
      sentAt = now;
      outstanding = true;
      request.send(this);
    }

    @Override
    public void done(long bytes) {
      if (closed) {
        return;
      }
      long now = System.nanoTime();
      outstanding = false;
      connectionStats.recordSuccess(now - sentAt, bytes, now <= end);
      if (pacer.isUnlimited() || stopping) {
        send();
      } else {
        sendAt(pacer.nextSlot(slot, now));
      }
    }

    /** Never resends synchronously, because a call that fails while starting would recurse. */
    @Override
    public void failed(String code) {
      if (closed) {
        return;
      }
      outstanding = false;
      connectionStats.recordFailure(stopping ? "DEADLINE_EXCEEDED" : code);
      if (stopping) {
        activeClients.countDown();
      } else if (pacer.isUnlimited()) {
        sendAfter(ERROR_BACKOFF.toNanos());
      } else {
        sendAt(pacer.nextSlot(slot, System.nanoTime()));
      }
    }
  }
}
