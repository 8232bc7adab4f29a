package kontiki.bench.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.bench.ProgressReporter;

/** Runs concurrent clients that each send the next request after the previous response. */
final class ClosedLoopClients {
  private static final long TICK_MILLIS = 100;

  /** The pause after a failed request, to avoid hammering a server that rejects requests. */
  private static final long ERROR_PAUSE_MILLIS = 10;

  private ClosedLoopClients() {}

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
  static ApiRoundResult run(
      BenchmarkedApiServer server,
      int clients,
      ApiWorkload.Limits limits,
      Request request,
      ProgressReporter progress)
      throws InterruptedException {
    ApiRoundRecorder recorder = new ApiRoundRecorder();
    AtomicLong next = new AtomicLong();
    CountDownLatch running = new CountDownLatch(clients);
    ProcessUsage before = server.usage();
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
                    sendAndRecord(client, number, request, recorder);
                  }
                } catch (InterruptedException e) {
                  recorder.recordError("INTERRUPTED");
                } finally {
                  running.countDown();
                }
              }));
    }
    try {
      while (!running.await(TICK_MILLIS, TimeUnit.MILLISECONDS)) {
        progress.show(recorder.operations(), (System.nanoTime() - start) / 1e9);
      }
    } finally {
      threads.forEach(Thread::interrupt);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    return recorder.toResult(seconds, server.usage().since(before));
  }

  private static void sendAndRecord(
      int client, long number, Request request, ApiRoundRecorder recorder)
      throws InterruptedException {
    long sent = System.nanoTime();
    try {
      long size = request.send(client, number);
      recorder.recordSuccess(System.nanoTime() - sent, size);
    } catch (BenchHttpStatusException e) {
      recorder.recordError("HTTP " + e.status());
      Thread.sleep(ERROR_PAUSE_MILLIS);
    } catch (IOException e) {
      recorder.recordError(e.getClass().getSimpleName());
      Thread.sleep(ERROR_PAUSE_MILLIS);
    }
  }
}
