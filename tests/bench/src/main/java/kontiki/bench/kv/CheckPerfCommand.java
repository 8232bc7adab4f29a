package kontiki.bench.kv;

import java.time.Duration;
import java.util.ArrayList;
import kontiki.bench.ProgressReporter;
import kontiki.bench.kv.KvRequestWorkload.Load;
import kontiki.kvstore.cli.DurationConverter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "perf",
    description = {
      "Write for a minute at the rate for the given workload size. Fails if throughput is below"
          + " 90%",
      "of that rate, a write takes over 500 ms, or the standard deviation exceeds 100 ms."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv check perf --load m")
final class CheckPerfCommand extends AbstractCheckCommand {
  private static final int KEY_BYTES = 256;
  private static final int VALUE_BYTES = 1024;
  private static final long KEYS = 10_000_000;
  private static final double MIN_THROUGHPUT_RATIO = 0.9;
  private static final double MAX_LATENCY_SECONDS = 0.5;
  private static final double MAX_STDDEV_SECONDS = 0.1;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "/etcdctl-check-perf/",
      description = "Prefix of the keys to write (default: ${DEFAULT-VALUE}).")
  private String prefix = "";

  @Option(
      names = "--time",
      paramLabel = "TIME",
      defaultValue = "1m",
      converter = DurationConverter.class,
      description = "Duration of the check (default: ${DEFAULT-VALUE}).")
  private Duration time = Duration.ofMinutes(1);

  @Override
  String prefix() {
    return prefix;
  }

  @Override
  CheckResult check(KvBenchTarget target, EtcdctlCheckLoad model, ProgressReporter progress)
      throws InterruptedException {
    var keys = new BenchKeySpace(prefix, prefix.length() + KEY_BYTES, KEYS, false);
    var load = new Load(model.clients, model.rate);
    var limits = new RoundLimits(time, Long.MAX_VALUE, target.timeout());
    return evaluate(put(target, load, limits, keys, VALUE_BYTES, progress), model.rate);
  }

  /** Evaluates a round with etcdctl's thresholds and messages. */
  static CheckResult evaluate(RoundResult round, int targetRate) {
    var lines = new ArrayList<>(errorLines(round));
    int throughput = (int) round.perSecond() + 1;
    boolean throughputOk = round.perSecond() / targetRate > MIN_THROUGHPUT_RATIO;
    lines.add(
        throughputOk
            ? "PASS: Throughput is " + throughput + " writes/s"
            : "FAIL: Throughput too low: " + throughput + " writes/s");
    double slowest = round.latency().max() / 1e9;
    boolean latencyOk = slowest <= MAX_LATENCY_SECONDS;
    lines.add(
        (latencyOk ? "PASS: Slowest request took %fs" : "Slowest request took too long: %fs")
            .formatted(slowest));
    double deviation = round.latency().deviation() / 1e9;
    boolean stddevOk = deviation <= MAX_STDDEV_SECONDS;
    lines.add((stddevOk ? "PASS: Stddev is %fs" : "Stddev too high: %fs").formatted(deviation));
    boolean passed = round.errors().isEmpty() && throughputOk && latencyOk && stddevOk;
    lines.add(passed ? "PASS" : "FAIL");
    return new CheckResult(passed, lines);
  }
}
