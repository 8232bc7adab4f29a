package kontiki.bench.api;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags shared by all benchmarks. */
final class ApiBenchOptions {
  static final int MAX_ROUNDS = 1_000;
  static final int MAX_CONNECTIONS = 1_000;
  static final int MAX_SECONDS = 3_600;

  @Option(
      names = "--against",
      paramLabel = "FILE",
      description = "The kubeconfig of a second server to compare with, in interleaved rounds.")
  @Nullable Path against;

  @Option(
      names = "--names",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "A,B",
      description = "The names of the two servers in the report (default: ${DEFAULT-VALUE}).")
  List<String> names = List.of();

  @Option(
      names = "--conns",
      paramLabel = "N",
      defaultValue = "2",
      description = "HTTP/2 connections to each server (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Rounds per server (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--time",
      paramLabel = "SECONDS",
      defaultValue = "10",
      description = "The duration of a round (default: ${DEFAULT-VALUE}).")
  int seconds;

  @Option(
      names = "--total",
      paramLabel = "N",
      defaultValue = "20000",
      description = "The maximum number of requests per round (default: ${DEFAULT-VALUE}).")
  long total;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Unmeasured load before the first round (default: ${DEFAULT-VALUE}).")
  int warmUp;

  @Option(
      names = "--yes",
      description = "Required: confirms that the benchmark may write to a temporary namespace.")
  boolean yes;

  /** Validates the flags. */
  void check() {
    if (names.size() != 2) {
      throw new IllegalArgumentException("--names takes two names, for example --names new,old");
    }
    check("--conns", connections, 1, MAX_CONNECTIONS);
    check("--rounds", rounds, 1, MAX_ROUNDS);
    check("--time", seconds, 1, MAX_SECONDS);
    check("--total", total, 1, Long.MAX_VALUE);
    check("--warm-up", warmUp, 0, MAX_SECONDS);
  }

  static void check(String flag, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException("%s must be %d to %d".formatted(flag, min, max));
    }
  }
}
