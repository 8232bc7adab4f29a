package kontiki.bench.kv;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "range",
    description = {
      "Benchmark reads. Loads the key space first, then reads one key per request.",
      "With KEY [END], reads that key or range from the existing data and writes nothing.",
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench range --clients 256 --consistency s",
      "  kontiki kv bench range /registry/pods/ /registry/pods0 --limit 500",
      "  kontiki kv bench range --clients 256 --against 127.0.0.1:12379 --names kontiki,etcd",
    })
final class RangeBenchCommand extends AbstractKeyBenchCommand {
  @Parameters(
      arity = "0..2",
      paramLabel = "KEY [END]",
      description = "The key or range to read instead of the key space.")
  private List<String> range = List.of();

  @Option(
      names = "--consistency",
      paramLabel = "l|s",
      defaultValue = "l",
      description = "l: linearizable, s: serializable, served locally by one member (default: l).")
  private String consistency = "l";

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Maximum keys per request. With the key space, each request reads N consecutive keys"
              + " (default: no limit, or 1 with the key space).")
  private long limit;

  @Option(names = "--keys-only", description = "Get only the keys.")
  private boolean keysOnly;

  @Override
  KvBenchWorkload workload() {
    if (!consistency.equals("l") && !consistency.equals("s")) {
      throw KvCommandException.badArguments("--consistency must be l or s");
    }
    checkRange("--limit", limit, 0, Integer.MAX_VALUE);
    var template =
        RangeRequest.newBuilder()
            .setSerializable(consistency.equals("s"))
            .setLimit(limit)
            .setKeysOnly(keysOnly);
    if (range.isEmpty()) {
      var space = space();
      var request = template.build();
      return preloadedWorkload(
          "range",
          space,
          (target, client) -> new RangeBenchOperation(target, client, request, Optional.of(space)));
    }
    template.setKey(ByteString.copyFromUtf8(range.getFirst()));
    if (range.size() > 1) {
      template.setRangeEnd(ByteString.copyFromUtf8(range.getLast()));
    }
    var request = template.build();
    return keylessWorkload(
        "range",
        (target, client) -> new RangeBenchOperation(target, client, request, Optional.empty()));
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    super.addSettings(settings);
    if (!range.isEmpty()) {
      List.of("key-size", "key-space-size", "sequential-keys", "val-size")
          .forEach(settings::remove);
      settings.put("range", String.join(" ", range));
    }
    settings.put("consistency", consistency);
    settings.put("limit", Long.toString(limit));
    settings.put("keys-only", Boolean.toString(keysOnly));
  }
}
