package kontiki.bench.kv;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.kvstore.cli.DurationConverter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags shared by all benchmarks. */
final class KvBenchOptions {
  static final int MAX_CONNECTIONS = 1_000;
  static final int MAX_ROUNDS = 1_000;

  @Option(
      names = "--against",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Endpoints of a second server, measured in rounds interleaved with the first.")
  List<String> against = List.of();

  @Option(
      names = "--against-cacert",
      paramLabel = "FILE",
      description = "CA bundle for the second server (default: --cacert).")
  @Nullable Path cacert;

  @Option(
      names = "--against-cert",
      paramLabel = "FILE",
      description = "Client certificate for the second server (default: --cert).")
  @Nullable Path cert;

  @Option(
      names = "--against-key",
      paramLabel = "FILE",
      description = "Client key for the second server (default: --key).")
  @Nullable Path key;

  @Option(
      names = "--names",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "A,B",
      description = "Names of the two servers in the report (default: ${DEFAULT-VALUE}).")
  List<String> names = List.of();

  @Option(
      names = "--conns",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Connections to each server, spread round-robin over its endpoints (default: the larger"
              + " of the servers' endpoint counts).")
  int connections;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Rounds per server (default: ${DEFAULT-VALUE}).")
  int rounds;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description = "Duration of a round (default: 10s; with --total: up to 10m).")
  @Nullable Duration time;

  @Option(
      names = "--total",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Maximum number of requests per round (default: ${DEFAULT-VALUE}).")
  long total;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = DurationConverter.class,
      description =
          "Duration of the unmeasured load before the first round (default: ${DEFAULT-VALUE}).")
  Duration warmUp = Duration.ofSeconds(5);
}
