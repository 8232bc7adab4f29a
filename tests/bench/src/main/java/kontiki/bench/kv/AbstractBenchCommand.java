package kontiki.bench.kv;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;
import kontiki.bench.ProgressReporter;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Base class for benchmark commands. Builds a plan from the flags, runs it, and turns the report
 * into output and an exit code.
 */
abstract class AbstractBenchCommand extends AbstractKvCommand {
  static final double MAX_RATE = 10_000_000;
  private static final Duration DEFAULT_TIME_WITH_TOTAL = Duration.ofMinutes(10);
  private static final Duration DEFAULT_TIME = Duration.ofSeconds(10);

  @Mixin private KvBenchOptions bench = new KvBenchOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  /** Builds the workload from the flags. */
  abstract KvBenchWorkload workload();

  /** Adds the workload's flags and their values, for the report. */
  abstract void addSettings(SequencedMap<String, String> settings);

  boolean keepsKeys() {
    return false;
  }

  boolean overwritesKeys() {
    return true;
  }

  /** Rejects a flag value that is outside the inclusive range. */
  static void checkRange(String flag, double value, double min, double max) {
    if (!(value >= min && value <= max)) {
      throw KvCommandException.badArguments(
          "%s must be between %s and %s".formatted(flag, formatBound(min), formatBound(max)));
    }
  }

  private static String formatBound(double bound) {
    return new BigDecimal(bound).round(new MathContext(12)).stripTrailingZeros().toPlainString();
  }

  @Override
  public final void execute() throws IOException, InterruptedException {
    if (!List.of("simple", "json").contains(options().format())) {
      throw KvCommandException.unsupported(
          "unsupported output format '%s': benchmarks support simple and json"
              .formatted(options().format()));
    }
    try (var progress = newProgressReporter()) {
      var report = runBenchmark(progress);
      print(
          options().format().equals("json")
              ? JsonReportFormatter.format(report)
              : TextReportFormatter.format(report));
      String problem = report.failureMessage();
      if (!problem.isEmpty() && !progress.isInterrupted()) {
        throw KvCommandException.failed(problem);
      }
    }
  }

  private KvBenchReport runBenchmark(ProgressReporter progress)
      throws IOException, InterruptedException {
    KvBenchWorkload workload = workload();
    var targets = targets();
    int endpoints =
        targets.stream().mapToInt(target -> target.connection().endpoints().size()).max().orElse(1);
    int connections = bench.connections == 0 ? endpoints : bench.connections;
    var time = roundDuration();
    checkRange("--conns", connections, 1, KvBenchOptions.MAX_CONNECTIONS);
    checkRange("--rounds", bench.rounds, 1, KvBenchOptions.MAX_ROUNDS);
    checkRange("--total", bench.total, 1, Long.MAX_VALUE);
    checkRange("--time in seconds", time.toNanos() / 1e9, 0.001, RoundLimits.MAX_TIME.toSeconds());
    checkRange(
        "--warm-up in seconds", bench.warmUp.toNanos() / 1e9, 0, RoundLimits.MAX_TIME.toSeconds());
    var settings = new LinkedHashMap<String, String>();
    addSettings(settings);
    settings.put("conns", Integer.toString(connections));
    settings.put("rounds", Integer.toString(bench.rounds));
    settings.put("time", formatDuration(time));
    settings.put("total", Long.toString(bench.total));
    settings.put("warm-up", formatDuration(bench.warmUp));
    var plan =
        new KvBenchmarkRunner.Plan(
            bench.rounds,
            new RoundLimits(time, bench.total, targets.getFirst().connection().commandTimeout()),
            bench.warmUp,
            connections,
            keepsKeys(),
            overwritesKeys());
    return new KvBenchmarkRunner(workload, plan, settings, progress).run(targets, err());
  }

  /** Returns the duration of a round. With only {@code --total}, it is just an upper bound. */
  private Duration roundDuration() {
    if (bench.time != null) {
      return bench.time;
    }
    boolean hasTotal = command.commandLine().getParseResult().hasMatchedOption("--total");
    return hasTotal ? DEFAULT_TIME_WITH_TOTAL : DEFAULT_TIME;
  }

  private static String formatDuration(Duration time) {
    return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  private List<KvBenchmarkRunner.TargetSpec> targets() {
    if (bench.names.size() != 2) {
      throw KvCommandException.badArguments(
          "--names takes two names, for example --names kontiki,etcd");
    }
    var targets = new ArrayList<KvBenchmarkRunner.TargetSpec>();
    targets.add(new KvBenchmarkRunner.TargetSpec(bench.names.getFirst(), connection()));
    if (!bench.against.isEmpty()) {
      targets.add(
          new KvBenchmarkRunner.TargetSpec(
              bench.names.getLast(),
              connection().withEndpoints(bench.against, bench.cacert, bench.cert, bench.key)));
    } else if (bench.cacert != null || bench.cert != null || bench.key != null) {
      throw KvCommandException.badArguments(
          "--against-cacert, --against-cert and --against-key require --against");
    }
    return targets;
  }

  static ProgressReporter newProgressReporter() {
    return new ProgressReporter(
        Platform.terminal().isAttached(Terminal.STDERR),
        false,
        Duration.ofSeconds(30),
        "keys may remain under its prefix");
  }
}
