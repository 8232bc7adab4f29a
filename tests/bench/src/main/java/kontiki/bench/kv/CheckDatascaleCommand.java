package kontiki.bench.kv;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.bench.ProgressReporter;
import kontiki.bench.kv.KvRequestWorkload.Load;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.pki.transport.HttpsClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "datascale",
    description = {
      "Write the number of 1 KiB key-value pairs for the given workload size, and print how much"
          + " the",
      "first endpoint's memory grew, according to process_resident_memory_bytes in /metrics."
    },
    footerHeading = "%nExample:%n",
    footer = "  kontiki kv check datascale --load s")
final class CheckDatascaleCommand extends AbstractCheckCommand {
  private static final int HALF_BYTES = 512;
  private static final double MEBIBYTE = 1 << 20;
  private static final Pattern MEMORY =
      Pattern.compile("(?m)^process_resident_memory_bytes (\\S+)$");

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "/etcdctl-check-datascale/",
      description = "Prefix of the keys to write (default: ${DEFAULT-VALUE}).")
  private String prefix = "";

  @Override
  String prefix() {
    return prefix;
  }

  @Override
  CheckResult check(KvBenchTarget target, EtcdctlCheckLoad model, ProgressReporter progress)
      throws IOException, InterruptedException {
    double before = residentMemory(target, "before");
    print(
        "Start data scale check for work load [%d key-value pairs, %d bytes per key-value, %d"
                .formatted(model.pairs, 2 * HALF_BYTES, model.clients)
            + " concurrent clients].\n");
    var keys = new BenchKeySpace(prefix, prefix.length() + HALF_BYTES, model.pairs, true);
    var limits = new RoundLimits(RoundLimits.MAX_TIME, model.pairs, target.timeout());
    RoundResult round = put(target, new Load(model.clients, 0), limits, keys, HALF_BYTES, progress);
    double after = residentMemory(target, "after");
    if (!round.errors().isEmpty()) {
      return new CheckResult(false, errorLines(round));
    }
    return new CheckResult(
        true,
        List.of(
            String.format(
                Locale.ROOT,
                "PASS: Approximate system memory used : %.2f MB.",
                (after - before) / MEBIBYTE)));
  }

  private double residentMemory(KvBenchTarget target, String when)
      throws IOException, InterruptedException {
    var connection = connection();
    URI metrics = connection.endpoints().getFirst().resolve("/metrics");
    var identity = connection.identity();
    try (var client = HttpsClient.create(identity)) {
      Duration timeout = target.timeout();
      String text =
          client
              .send(
                  HttpRequest.newBuilder(metrics).timeout(timeout).build(),
                  HttpResponse.BodyHandlers.ofString())
              .body();
      Matcher found = MEMORY.matcher(text);
      if (!found.find()) {
        throw KvCommandException.failed(
            "could not read process_resident_memory_bytes " + when + " the put operations");
      }
      return Double.parseDouble(found.group(1));
    }
  }
}
