package kontiki.bench.kv;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import kontiki.bench.ProgressReporter;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.cli.KvCommandException;

/** Runs a {@link KvWatchWorkload} round on the command's thread. Events arrive on event loops. */
final class KvWatchRound implements AutoCloseable {
  private static final long POLL_INTERVAL_MILLIS = 1;

  private final KvWatchWorkload workload;
  private final KvBenchTarget target;
  private final RoundLimits limits;
  private final ProgressReporter progress;
  private final TimestampedPutOperation puts;
  private final List<BenchConnectionStats> stats = new ArrayList<>();
  private final List<BenchWatchStream> streams = new ArrayList<>();

  KvWatchRound(
      KvWatchWorkload workload,
      KvBenchTarget target,
      RoundLimits limits,
      ProgressReporter progress) {
    this.workload = workload;
    this.target = target;
    this.limits = limits;
    this.progress = progress;
    this.puts = new TimestampedPutOperation(target, workload.space(), workload.values());
  }

  RoundResult run() throws InterruptedException {
    createWatchers();
    long start = System.nanoTime();
    long end = start + limits.time().toNanos();
    streams.forEach(stream -> stream.setRoundEnd(end));
    var pacer = RequestPacer.of(workload.writer().rate(), 1);
    var written = new ClosedLoopDriver(List.of(puts), 1, limits, pacer, progress).run();
    awaitDelivery(start);
    long length = Math.min(System.nanoTime(), end) - start;
    streams.forEach(stream -> stream.finish(puts.sentCount()));
    written.errors().forEach(stats.getFirst()::recordFailure);
    return BenchConnectionStats.toRoundResult(stats, length / 1e9);
  }

  /** Opens the streams and waits until the server has confirmed every watcher. */
  private void createWatchers() throws InterruptedException {
    int connections = target.connections() - workload.extraConnections();
    for (int i = 0; i < connections; i++) {
      stats.add(new BenchConnectionStats(0));
    }
    var created = new CountDownLatch(workload.watchers());
    for (int i = 0; i < Math.min(workload.streams(), workload.watchers()); i++) {
      var connectionStats = stats.get(i % connections);
      streams.add(new BenchWatchStream(target.channel(i % connections), connectionStats, created));
    }
    // Start after the current revision, so that a lagging member does not deliver the previous
    // round's writes.
    long revision = target.revision() + 1;
    long keys = workload.space().size();
    for (int i = 0; i < workload.watchers(); i++) {
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(workload.space().key(i % keys))
              .setStartRevision(revision)
              .build();
      var stream = streams.get(i % streams.size());
      stream.watch(create, i % keys, keys, puts::isUncertain);
    }
    boolean allCreated = created.await(target.timeout().toMillis(), TimeUnit.MILLISECONDS);
    if (!allCreated) {
      throw KvCommandException.failed(
          "%s: %d of %d watchers were not confirmed within %d ms: use fewer --watchers or a longer"
                  .formatted(
                      target.name(),
                      created.getCount(),
                      workload.watchers(),
                      target.timeout().toMillis())
              + " --command-timeout");
    }
  }

  /** Waits for all events to be delivered, or until delivery stalls. */
  private void awaitDelivery(long start) throws InterruptedException {
    long lastDelivered = -1;
    long lastProgressNanos = System.nanoTime();
    while (!progress.isInterrupted()
        && !streams.stream().allMatch(stream -> stream.isComplete(puts.sentCount()))) {
      long now = System.nanoTime();
      long delivered = stats.stream().mapToLong(BenchConnectionStats::operations).sum();
      if (delivered != lastDelivered) {
        lastDelivered = delivered;
        lastProgressNanos = now;
        progress.show(delivered, (now - start) / 1e9);
      }
      if (now - lastProgressNanos > limits.stallTimeout().toNanos()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  @Override
  public void close() {
    streams.forEach(BenchWatchStream::close);
  }
}
