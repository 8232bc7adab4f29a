package kontiki.bench.kv;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.bench.ProgressReporter;
import kontiki.bench.kv.KvRequestWorkload.Load;
import kontiki.bench.kv.KvRequestWorkload.OperationFactory;
import kontiki.kvstore.api.pb.CompactionRequest;
import kontiki.kvstore.api.pb.DefragmentRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Option;

/**
 * Base class for the {@code check} commands. Writes under a prefix that must be empty, deletes the
 * keys afterwards, and prints the result.
 */
abstract class AbstractCheckCommand extends AbstractKvCommand {
  private static final int CLIENTS_PER_CONNECTION = 50;

  @Option(
      names = "--load",
      paramLabel = "s|m|l|xl",
      defaultValue = "s",
      description = "The workload size (default: ${DEFAULT-VALUE}).")
  private String load = "s";

  @Option(names = "--auto-compact", description = "Compact the history after the check.")
  private boolean compact;

  @Option(names = "--auto-defrag", description = "Defragment the storage after the check.")
  private boolean defragment;

  abstract String prefix();

  /** Runs the check. */
  abstract CheckResult check(
      KvBenchTarget target, EtcdctlCheckLoad model, ProgressReporter progress)
      throws IOException, InterruptedException;

  /** The result of a check, with the lines to print. */
  record CheckResult(boolean passed, List<String> lines) {}

  @Override
  public final void execute() throws IOException, InterruptedException {
    EtcdctlCheckLoad model = EtcdctlCheckLoad.parse(load);
    if (model == null) {
      throw KvCommandException.unsupported("unknown load option " + load);
    }
    var connection = connection();
    int connections =
        Math.max(connection.endpoints().size(), model.clients / CLIENTS_PER_CONNECTION);
    CheckResult result;
    try (var progress = AbstractBenchCommand.newProgressReporter();
        var target = KvBenchTarget.open("the store", connection, connections)) {
      var keys = new BenchKeySpace(prefix(), prefix().length() + 1, 1, true);
      if (target.count(keys.prefix()) > 0) {
        throw KvCommandException.invalidInput(
            "prefix \"%s\" has keys, which the check would delete: choose another --prefix"
                .formatted(prefix()));
      }
      try {
        result = check(target, model, progress);
      } finally {
        progress.clear();
      }
      compactAndDefragment(target);
    }
    result.lines().forEach(line -> print(line + "\n"));
    if (!result.passed()) {
      throw KvCommandException.failed("the check failed");
    }
  }

  /** Runs one round of puts and then deletes the keys. */
  static RoundResult put(
      KvBenchTarget target,
      Load load,
      RoundLimits limits,
      BenchKeySpace keys,
      int valueBytes,
      ProgressReporter progress)
      throws InterruptedException {
    var values = new RandomValuePool(valueBytes);
    OperationFactory put = (to, client) -> new PutBenchOperation(to, client, keys, values);
    progress.begin("writing");
    try {
      return KvRequestWorkload.run(target, limits, progress, load, put);
    } finally {
      target.delete(keys);
    }
  }

  /** Returns etcdctl's lines for the errors of a round, or none if there were no errors. */
  static List<String> errorLines(RoundResult round) {
    var lines = new ArrayList<String>();
    if (!round.errors().isEmpty()) {
      lines.add("FAIL: too many errors");
      round.errors().forEach((code, count) -> lines.add("FAIL: ERROR(" + code + ") -> " + count));
    }
    return lines;
  }

  private void compactAndDefragment(KvBenchTarget target) {
    if (compact) {
      long revision = target.revision();
      print("Compacting with revision " + revision + "\n");
      KVGrpc.newBlockingStub(target.channel(0))
          .withDeadlineAfter(target.timeout().toMillis(), TimeUnit.MILLISECONDS)
          .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
      print("Compacted with revision " + revision + "\n");
    }
    if (defragment) {
      for (int i = 0; i < target.endpoints().size(); i++) {
        String endpoint = "\"" + target.endpoints().get(i) + "\"\n";
        print("Defragmenting " + endpoint);
        MaintenanceGrpc.newBlockingStub(target.channel(i))
            .withDeadlineAfter(target.timeout().toMillis(), TimeUnit.MILLISECONDS)
            .defragment(DefragmentRequest.getDefaultInstance());
        print("Defragmented " + endpoint);
      }
    }
  }
}
