package kontiki.bench.kv;

import java.util.SequencedMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "txn",
    description = "Benchmark transactions with one successful version comparison and several puts.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki kv bench txn --txn-ops 8",
      "  kontiki kv bench txn --txn-ops 8 --against 127.0.0.1:12379 --names kontiki,etcd",
    })
final class TxnBenchCommand extends AbstractKeyBenchCommand {
  /** etcd's default limit. */
  private static final int MAX_OPS = 128;

  @Option(
      names = "--txn-ops",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of puts per transaction (default: ${DEFAULT-VALUE}).")
  private int ops;

  @Override
  KvBenchWorkload workload() {
    var space = space();
    var values = values();
    checkRange("--txn-ops", ops, 1, Math.min(MAX_OPS, space.size()));
    return workload(
        "txn",
        space,
        (target, client) -> new TxnBenchOperation(target, client, space, values, ops));
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    super.addSettings(settings);
    settings.put("txn-ops", Integer.toString(ops));
  }
}
