package kontiki.bench.kv;

import java.util.Optional;
import java.util.SequencedMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class for benchmarks whose clients pick keys from a key space. */
abstract class AbstractKeyBenchCommand extends AbstractBenchCommand {
  private static final long MAX_KEYS = 10_000_000;

  @Mixin private ClientLoadOptions clients = new ClientLoadOptions();
  @Mixin private BenchKeyOptions keys = new BenchKeyOptions();

  @Option(
      names = "--key-space-size",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of distinct keys (default: ${DEFAULT-VALUE}).")
  private long size;

  @Option(names = "--sequential-keys", description = "Use sequential keys instead of random ones.")
  private boolean sequential;

  final BenchKeySpace space() {
    checkRange("--key-space-size", size, 1, MAX_KEYS);
    return keys.space(size, sequential);
  }

  final RandomValuePool values() {
    return keys.values(0);
  }

  final KvRequestWorkload workload(
      String name, BenchKeySpace space, KvRequestWorkload.OperationFactory factory) {
    return new KvRequestWorkload(
        name, clients.load(), factory, Optional.of(space), Optional.empty());
  }

  final KvRequestWorkload preloadedWorkload(
      String name, BenchKeySpace space, KvRequestWorkload.OperationFactory factory) {
    return new KvRequestWorkload(
        name, clients.load(), factory, Optional.of(space), Optional.of(values()));
  }

  final KvRequestWorkload keylessWorkload(String name, KvRequestWorkload.OperationFactory factory) {
    return new KvRequestWorkload(name, clients.load(), factory, Optional.empty(), Optional.empty());
  }

  @Override
  void addSettings(SequencedMap<String, String> settings) {
    clients.addSettings(settings);
    settings.put("key-size", Integer.toString(keys.keyBytes));
    settings.put("key-space-size", Long.toString(size));
    settings.put("sequential-keys", Boolean.toString(sequential));
    settings.put("val-size", Integer.toString(keys.valueBytes));
  }

  @Override
  boolean keepsKeys() {
    return keys.keep;
  }

  @Override
  boolean overwritesKeys() {
    return keys.overwrite;
  }
}
