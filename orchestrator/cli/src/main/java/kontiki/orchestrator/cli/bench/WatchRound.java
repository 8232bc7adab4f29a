package kontiki.orchestrator.cli.bench;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One round of the watch benchmark: starts the watches, runs the writers and waits for the events.
 * Latency is measured from just before a write is sent until its event is read.
 */
final class WatchRound implements AutoCloseable {
  /** How long to wait for the watches to start, and for the last events. */
  private static final long PATIENCE_SECONDS = 30;

  private static final long TICK_MILLIS = 20;

  private final Server server;
  private final WatchWorkload workload;
  private final Progress progress;
  private final Tally tally = new Tally();
  private final List<WatchCheck> checks = new ArrayList<>();
  private final List<CompletableFuture<?>> watches = new ArrayList<>();

  WatchRound(Server server, WatchWorkload workload, Progress progress) {
    this.server = server;
    this.workload = workload;
    this.progress = progress;
  }

  Round run(Workload.Limits limits) throws IOException, InterruptedException {
    watch(server.revision(workload.objects()));
    Usage before = server.usage();
    long start = System.nanoTime();
    long[] written = write(limits, start);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (checks.stream().anyMatch(check -> check.missing(written) > 0)
        && System.nanoTime() < deadline
        && !progress.isInterrupted()) {
      Thread.sleep(TICK_MILLIS);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    Usage cost = server.usage().since(before);
    tally.failed(WatchCheck.LOST, checks.stream().mapToLong(check -> check.missing(written)).sum());
    return tally.round(seconds, cost);
  }

  /** Starts the watches from a resourceVersion, and waits for their response headers. */
  private void watch(String revision) throws IOException, InterruptedException {
    progress.begin("watching " + server.name());
    CountDownLatch begun = new CountDownLatch(workload.watchers());
    AtomicLong refused = new AtomicLong();
    HttpRequest request =
        server
            .request(
                server.path(workload.objects())
                    + "?watch=true&timeoutSeconds=3600&resourceVersion="
                    + revision)
            .header("Accept", workload.objects().contentType() + watchParameter())
            .build();
    for (int i = 0; i < workload.watchers(); i++) {
      WatchCheck check = new WatchCheck(tally, workload.writers());
      Stamp stamps = new Stamp(check);
      BodyHandler<Long> reader =
          (HttpResponse.ResponseInfo head) -> {
            if (head.statusCode() != 200) {
              refused.incrementAndGet();
            }
            begun.countDown();
            return new CountingBody(piece -> {
              tally.received(piece.remaining());
              stamps.read(piece);
            });
          };
      checks.add(check);
      watches.add(server.client(i).sendAsync(request, reader));
    }
    boolean all = begun.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
    if (!all || refused.get() > 0) {
      throw new IOException(
          "%s: of %d watches, %d were rejected and %d did not start"
              .formatted(server.name(), workload.watchers(), refused.get(), begun.getCount()));
    }
  }

  private String watchParameter() {
    return workload.objects().protobuf() ? ";stream=watch" : "";
  }

  /** Writes until the round is over, and returns each writer's number of writes. */
  private long[] write(Workload.Limits limits, long start) throws InterruptedException {
    progress.begin("watch " + server.name());
    int writers = workload.writers();
    long interval = TimeUnit.SECONDS.toNanos(1) * writers / workload.rate();
    long end = start + TimeUnit.SECONDS.toNanos(limits.seconds());
    long most = limits.total() / writers;
    long[] written = new long[writers];
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < writers; i++) {
      int writer = i;
      threads.add(
          Thread.ofVirtual()
              .start(() -> written[writer] = write(writer, start, interval, end, most)));
    }
    for (Thread thread : threads) {
      while (!thread.join(Duration.ofMillis(TICK_MILLIS))) {
        progress.show(tally.operations(), (System.nanoTime() - start) / 1e9);
      }
    }
    return written;
  }

  private long write(int writer, long start, long interval, long end, long most) {
    Requests requests = new Requests(server, workload.objects());
    long number = 0;
    long slot = start + interval * writer / workload.writers();
    try {
      while (slot < end && number < most && !progress.isInterrupted()) {
        TimeUnit.NANOSECONDS.sleep(Math.max(0, slot - System.nanoTime()));
        var _ = requests.update(writer, writer, Stamp.text(writer, number, Stamp.now()));
        number++;
        slot += interval;
      }
    } catch (IOException e) {
      tally.failed("WRITE " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return number;
  }

  @Override
  public void close() {
    watches.forEach(watch -> watch.cancel(true));
  }
}
