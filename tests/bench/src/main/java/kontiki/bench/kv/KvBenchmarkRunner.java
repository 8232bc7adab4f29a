package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.Item;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.bench.ProgressReporter;
import kontiki.bench.RoundOrder;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.KvConnectionConfig;

/**
 * Runs a benchmark against its targets in interleaved rounds. Connects, rejects a prefix that is in
 * use, prepares and warms up each target, runs the rounds, and deletes the keys, even after an
 * interrupt or a failure.
 */
final class KvBenchmarkRunner {

  /** A target as specified on the command line. */
  record TargetSpec(String name, KvConnectionConfig connection) {}

  /**
   * The settings that are independent of the workload.
   *
   * @param keep whether to keep the keys afterwards
   * @param overwrite whether existing keys under the prefix may be overwritten and deleted
   */
  record Plan(
      int rounds,
      RoundLimits limits,
      Duration warmUp,
      int connections,
      boolean keep,
      boolean overwrite) {}

  private final KvBenchWorkload workload;
  private final Plan plan;
  private final SequencedMap<String, String> settings;
  private final ProgressReporter progress;
  private final List<KvBenchTarget> targets = new ArrayList<>();

  KvBenchmarkRunner(
      KvBenchWorkload workload,
      Plan plan,
      SequencedMap<String, String> settings,
      ProgressReporter progress) {
    this.workload = workload;
    this.plan = plan;
    this.settings = settings;
    this.progress = progress;
  }

  /**
   * Runs the benchmark.
   *
   * @throws StatusRuntimeException if a target is unreachable or rejects a request
   * @throws KvCommandException if the benchmark cannot be run
   */
  KvBenchReport run(List<TargetSpec> specs, PrintWriter err)
      throws IOException, InterruptedException {
    try {
      for (var spec : specs) {
        progress.begin("connecting to " + spec.name());
        int connections = plan.connections() + workload.extraConnections();
        targets.add(KvBenchTarget.open(spec.name(), spec.connection(), connections));
      }
      if (workload.keys().isPresent()) {
        for (var target : targets) {
          confirmPrefix(target, workload.keys().get().prefix(), err);
        }
      }
      return report(measureAndCleanUp());
    } finally {
      targets.forEach(KvBenchTarget::close);
      progress.clear();
    }
  }

  private List<List<RoundResult>> measureAndCleanUp() throws InterruptedException {
    try {
      return measure();
    } finally {
      if (!plan.keep()) {
        workload.keys().ifPresent(this::cleanUp);
      }
    }
  }

  private void cleanUp(BenchKeySpace keys) {
    for (var target : targets) {
      progress.begin("deleting the keys of " + target.name());
      try {
        target.delete(keys);
      } catch (StatusRuntimeException e) {
        progress.warn(
            "failed to delete the keys under '%s': %s"
                .formatted(keys.prefix().toStringUtf8(), e.getStatus().getDescription()));
      }
    }
  }

  private void confirmPrefix(KvBenchTarget target, ByteString prefix, PrintWriter err)
      throws IOException {
    long found = target.count(prefix);
    if (found > 0) {
      progress.clear();
      var lost =
          new Item(
              "%d keys with the prefix '%s'; another --prefix keeps them"
                  .formatted(found, prefix.toStringUtf8()),
              target.size(prefix));
      new DataLoss("the datastore " + target.name(), List.of(lost), LastBackup.UNKNOWN)
          .confirm(plan.overwrite(), err);
    }
  }

  private List<List<RoundResult>> measure() throws InterruptedException {
    for (var target : targets) {
      workload.prepare(target, progress);
      if (!plan.warmUp().isZero() && !progress.isInterrupted()) {
        progress.begin("warming up " + target.name());
        var limits =
            new RoundLimits(
                plan.warmUp(), plan.limits().operations(), plan.limits().stallTimeout());
        var _ = workload.run(target, limits, progress);
      }
    }
    return RoundOrder.run(
        workload.name(),
        targets.stream().map(KvBenchTarget::name).toList(),
        plan.rounds(),
        progress,
        index -> workload.run(targets.get(index), plan.limits(), progress));
  }

  private KvBenchReport report(List<List<RoundResult>> rounds) {
    var measured = new ArrayList<KvBenchReport.TargetResult>();
    for (int i = 0; i < targets.size(); i++) {
      var target = targets.get(i);
      measured.add(
          new KvBenchReport.TargetResult(target.name(), target.endpoints(), rounds.get(i)));
    }
    return new KvBenchReport(workload.name(), workload.unit(), settings, plan.rounds(), measured);
  }
}
