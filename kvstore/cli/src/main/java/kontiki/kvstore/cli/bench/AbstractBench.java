package kontiki.kvstore.cli.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import kontiki.kvstore.cli.ConnectedCommand;
import kontiki.kvstore.cli.Terminal;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Base class for benchmark commands. Builds a plan from the flags, runs it, and turns the report
 * into output and an exit code.
 */
abstract class AbstractBench extends ConnectedCommand {
  static final double MOST_RATE = 10_000_000;
  private static final Duration LONGEST_BY_DEFAULT = Duration.ofMinutes(10);
  private static final Duration DEFAULT_TIME = Duration.ofSeconds(10);

  @Mixin private BenchOptions bench = new BenchOptions();
  @Spec private CommandSpec command = CommandSpec.create();

  /** Builds the workload from the flags. */
  abstract Workload workload();

  /** Adds the workload's flags and their values, for the report. */
  abstract void settings(SequencedMap<String, String> settings);

  boolean keepsKeys() {
    return false;
  }

  boolean overwritesKeys() {
    return true;
  }

  /** Rejects a flag value that is outside the inclusive range. */
  static void check(String flag, double value, double least, double most) {
    if (!(value >= least && value <= most)) {
      throw refused("%s must be between %s and %s".formatted(flag, number(least), number(most)));
    }
  }

  private static String number(double bound) {
    return new BigDecimal(bound).round(new MathContext(12)).stripTrailingZeros().toPlainString();
  }

  /** Returns an invalid-argument error, for use by the option mixins. */
  static RuntimeException refused(String message) {
    return badArguments(message);
  }

  @Override
  protected final void perform() throws InterruptedException {
    if (!List.of("simple", "json").contains(format())) {
      throw unsupported(
          "unsupported output format '" + format() + "': benchmarks support simple and json");
    }
    try (var interrupt = Interrupt.install()) {
      var progress = new Progress(System.err, Terminal.hasErrors(), interrupt);
      var report = report(progress);
      print(format().equals("json") ? JsonReport.of(report) : SimpleReport.of(report));
      String problem = report.problem();
      if (!problem.isEmpty() && !interrupt.isRequested()) {
        throw failed(problem);
      }
    } catch (BenchFailure e) {
      throw failed(String.valueOf(e.getMessage()));
    }
  }

  private Report report(Progress progress) throws InterruptedException {
    Workload workload = workload();
    var sides = sides();
    int endpoints =
        sides.stream().mapToInt(side -> side.connection().endpoints().size()).max().orElse(1);
    int connections = bench.connections == 0 ? endpoints : bench.connections;
    var time = time();
    check("--conns", connections, 1, BenchOptions.MOST_CONNECTIONS);
    check("--rounds", bench.rounds, 1, BenchOptions.MOST_ROUNDS);
    check("--total", bench.total, 1, Long.MAX_VALUE);
    check("--time in seconds", time.toNanos() / 1e9, 0.001, Limits.MOST_TIME.toSeconds());
    check("--warm-up in seconds", bench.warmUp.toNanos() / 1e9, 0, Limits.MOST_TIME.toSeconds());
    var settings = new LinkedHashMap<String, String>();
    settings(settings);
    settings.put("conns", Integer.toString(connections));
    settings.put("rounds", Integer.toString(bench.rounds));
    settings.put("time", seconds(time));
    settings.put("total", Long.toString(bench.total));
    settings.put("warm-up", seconds(bench.warmUp));
    var plan =
        new Benchmark.Plan(
            bench.rounds,
            new Limits(time, bench.total, sides.getFirst().connection().command()),
            bench.warmUp,
            connections,
            keepsKeys(),
            overwritesKeys());
    return new Benchmark(workload, plan, settings, progress).run(sides);
  }

  /** Returns the duration of a round. With only {@code --total}, it is just an upper bound. */
  private Duration time() {
    if (bench.time != null) {
      return bench.time;
    }
    boolean hasTotal = command.commandLine().getParseResult().hasMatchedOption("--total");
    return hasTotal ? LONGEST_BY_DEFAULT : DEFAULT_TIME;
  }

  private static String seconds(Duration time) {
    return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }

  private List<Benchmark.Side> sides() {
    if (bench.names.size() != 2) {
      throw badArguments("--names takes two names, for example --names kontiki,etcd");
    }
    var sides = new ArrayList<Benchmark.Side>();
    sides.add(new Benchmark.Side(bench.names.getFirst(), connection()));
    if (!bench.against.isEmpty()) {
      sides.add(
          new Benchmark.Side(
              bench.names.getLast(),
              connection(bench.against, bench.cacert, bench.cert, bench.key)));
    } else if (bench.cacert != null || bench.cert != null || bench.key != null) {
      throw badArguments("--against-cacert, --against-cert and --against-key require --against");
    }
    return sides;
  }
}
