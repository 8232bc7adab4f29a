package kontiki.kvstore.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
final class CheckPerf extends AbstractCheck {
  private static final int KEY_BYTES = 256;
  private static final int VALUE_BYTES = 1024;
  private static final long KEYS = 10_000_000;
  private static final double LEAST_PART = 0.9;
  private static final double SLOWEST_SECONDS = 0.5;
  private static final double MOST_DEVIATION_SECONDS = 0.1;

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
      converter = Time.class,
      description = "Duration of the check (default: ${DEFAULT-VALUE}).")
  private Duration time = Duration.ofMinutes(1);

  @Override
  String prefix() {
    return prefix;
  }

  @Override
  Verdict check(Target target, LoadModel model, Progress progress) throws InterruptedException {
    var keys = new KeySpace(prefix, prefix.length() + KEY_BYTES, KEYS, false);
    var rate = new Rate(time, Long.MAX_VALUE, model.rate());
    return verdict(put(target, model, keys, VALUE_BYTES, rate, progress), model.rate());
  }

  /** Evaluates a round with etcdctl's thresholds and messages. */
  static Verdict verdict(Round round, int wanted) {
    List<String> lines = new ArrayList<>();
    boolean passed = true;
    if (!round.errors().isEmpty()) {
      lines.add("FAIL: too many errors");
      round.errors().forEach((code, count) -> lines.add("FAIL: ERROR(" + code + ") -> " + count));
      passed = false;
    }
    int throughput = (int) round.perSecond() + 1;
    boolean fast = round.perSecond() / wanted > LEAST_PART;
    lines.add(
        fast
            ? "PASS: Throughput is " + throughput + " writes/s"
            : "FAIL: Throughput too low: " + throughput + " writes/s");
    double slowest = round.latency().max() / 1e9;
    boolean even = slowest <= SLOWEST_SECONDS;
    lines.add(
        (even ? "PASS: Slowest request took %fs" : "Slowest request took too long: %fs")
            .formatted(slowest));
    double deviation = round.latency().deviation() / 1e9;
    boolean steady = deviation <= MOST_DEVIATION_SECONDS;
    lines.add((steady ? "PASS: Stddev is %fs" : "Stddev too high: %fs").formatted(deviation));
    passed &= fast && even && steady;
    lines.add(passed ? "PASS" : "FAIL");
    return new Verdict(passed, lines);
  }
}
