package kontiki.kvstore.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Drives one round of closed-loop load: each client sends its next request when the previous one
 * completes, or at its next paced slot. Clients are objects, not threads; the response callback
 * sends the next request from the connection's event loop.
 */
final class ClosedLoop {
  /** How often the waiting thread checks for progress. */
  private static final Duration TICK = Duration.ofMillis(100);

  /** The delay after a failed request, so that a server that rejects requests is not flooded. */
  private static final Duration ERROR_PAUSE = Duration.ofMillis(10);

  /** How long to wait for canceled calls to complete. */
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(1);

  /** The error code for a call that did not complete even after it was canceled. */
  private static final String NO_ANSWER = "NO_ANSWER";

  private final List<Client> clients = new ArrayList<>();
  private final List<Tally> tallies = new ArrayList<>();
  private final Limits limits;
  private final Pace pace;
  private final Progress progress;
  private final AtomicLong sent = new AtomicLong();
  private final CountDownLatch busy;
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
   *     Target#channel}
   */
  ClosedLoop(
      List<? extends Request> requests,
      int connections,
      Limits limits,
      Pace pace,
      Progress progress) {
    this.limits = limits;
    this.pace = pace;
    this.progress = progress;
    this.busy = new CountDownLatch(requests.size());
    for (int i = 0; i < connections; i++) {
      tallies.add(new Tally(pace.intervalNanos()));
    }
    for (int i = 0; i < requests.size(); i++) {
      clients.add(new Client(requests.get(i), tallies.get(i % connections)));
    }
  }

  /** Runs the round. Interrupting the benchmark ends it early. */
  Round run() throws InterruptedException {
    start = System.nanoTime();
    end = start + limits.time().toNanos();
    try {
      for (int i = 0; i < clients.size(); i++) {
        clients.get(i).begin(i);
      }
      await();
      long length = Math.min(System.nanoTime(), end) - start;
      closed = true;
      return Tally.round(tallies, length / 1e9);
    } finally {
      closed = true;
      timer.shutdownNow();
      clients.forEach(client -> client.request.close());
    }
  }

  private void await() throws InterruptedException {
    long patience = limits.patience().toNanos() + 2 * pace.intervalNanos();
    long seen = -1;
    long seenAt = start;
    while (!busy.await(TICK.toMillis(), TimeUnit.MILLISECONDS)) {
      long now = System.nanoTime();
      long finished = answered() + tallies.stream().mapToLong(Tally::failures).sum();
      if (finished != seen) {
        seen = finished;
        seenAt = now;
      }
      progress.show(answered(), (now - start) / 1e9);
      if (progress.isInterrupted() || now - seenAt > patience) {
        giveUp();
        return;
      }
    }
  }

  private void giveUp() throws InterruptedException {
    stopping = true;
    clients.forEach(client -> client.request.cancel());
    boolean all = busy.await(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    if (!all) {
      clients.stream()
          .filter(client -> client.outstanding)
          .forEach(client -> client.tally.failed(NO_ANSWER));
    }
  }

  private long answered() {
    return tallies.stream().mapToLong(Tally::operations).sum();
  }

  private final class Client implements Request.Answer {
    private final Request request;
    private final Tally tally;
    private volatile long slot;
    private volatile long sentAt;
    private volatile boolean outstanding;

    Client(Request request, Tally tally) {
      this.request = request;
      this.tally = tally;
    }

    void begin(int index) {
      if (pace.isFlatOut()) {
        send();
      } else {
        at(pace.first(start, index, clients.size()));
      }
    }

    /** Schedules the next request at the given time, unless that is after the end of the round. */
    private void at(long time) {
      slot = time;
      if (time >= end) {
        busy.countDown();
      } else {
        later(time - System.nanoTime());
      }
    }

    private void later(long nanos) {
      var _ = timer.schedule(this::send, nanos, TimeUnit.NANOSECONDS);
    }

    private void send() {
      long now = System.nanoTime();
      if (stopping || now >= end || sent.getAndIncrement() >= limits.operations()) {
        busy.countDown();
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
      tally.answered(now - sentAt, bytes, now <= end);
      if (pace.isFlatOut() || stopping) {
        send();
      } else {
        at(pace.next(slot, now));
      }
    }

    /** Never resends synchronously, because a call that fails while starting would recurse. */
    @Override
    public void failed(String code) {
      if (closed) {
        return;
      }
      outstanding = false;
      tally.failed(stopping ? "DEADLINE_EXCEEDED" : code);
      if (stopping) {
        busy.countDown();
      } else if (pace.isFlatOut()) {
        later(ERROR_PAUSE.toNanos());
      } else {
        at(pace.next(slot, System.nanoTime()));
      }
    }
  }
}
