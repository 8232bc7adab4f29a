package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs concurrent clients that each send the next request after the previous response. */
final class Clients {
  private static final long TICK_MILLIS = 100;

  /** The pause after a failed request, to avoid hammering a server that rejects requests. */
  private static final long ERROR_PAUSE_MILLIS = 10;

  private Clients() {}

  /** The request that a client sends repeatedly. */
  interface Request {
    /**
     * Sends a request and waits for the response.
     *
     * @param client the client's index, from 0
     * @param number the request's sequence number across all clients, from 0 in each round
     * @return the response size in bytes
     */
    long send(int client, long number) throws IOException, InterruptedException;
  }

  /** Runs one round. Requests still in flight at the deadline are awaited and counted. */
  static Round run(
      Server server, int clients, Workload.Limits limits, Request request, Progress progress)
      throws InterruptedException {
    Tally tally = new Tally();
    AtomicLong next = new AtomicLong();
    CountDownLatch busy = new CountDownLatch(clients);
    Usage before = server.usage();
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(limits.seconds());
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      int client = i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> {
                try {
                  long number;
                  while (System.nanoTime() < end
                      && !progress.isInterrupted()
                      && (number = next.getAndIncrement()) < limits.total()) {
                    one(client, number, request, tally);
                  }
                } catch (InterruptedException e) {
                  tally.failed("INTERRUPTED");
                } finally {
                  busy.countDown();
                }
              }));
    }
    try {
      while (!busy.await(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
        progress.show(tally.operations(), (System.nanoTime() - start) / 1e9);
      }
    } finally {
      threads.forEach(Thread::interrupt);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return tally.round(seconds, server.usage().since(before));
  }

  private static void one(int client, long number, Request request, Tally tally)
      throws InterruptedException {
    long sent = System.nanoTime();
    try {
      long size = request.send(client, number);
      tally.done(System.nanoTime() - sent, size);
    } catch (Refused e) {
      tally.failed("HTTP " + e.status());
      Thread.sleep(ERROR_PAUSE_MILLIS);
    } catch (IOException e) {
      tally.failed(e.getClass().getSimpleName());
      Thread.sleep(ERROR_PAUSE_MILLIS);
    }
  }
}
