package kontiki.bench.kv;

import kontiki.kvstore.cli.KvCommandException;
import picocli.CommandLine.Option;

/** The flags of benchmarks that write keys. */
final class BenchKeyOptions {
  static final int MAX_KEY_BYTES = 4 << 10;
  static final int MAX_VALUE_BYTES = 1 << 20;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      defaultValue = "kontiki-bench/",
      description =
          "Prefix of all keys. Keys with this prefix are deleted afterwards (default:"
              + " ${DEFAULT-VALUE}).")
  String prefix = "";

  @Option(names = "--keep", description = "Do not delete the keys afterwards.")
  boolean keep;

  @Option(names = "--yes", description = "Overwrite and delete existing keys with the prefix.")
  boolean overwrite;

  @Option(
      names = "--key-size",
      paramLabel = "BYTES",
      defaultValue = "32",
      description = "Key size in bytes, including the prefix (default: ${DEFAULT-VALUE}).")
  int keyBytes;

  @Option(
      names = "--val-size",
      paramLabel = "BYTES",
      defaultValue = "256",
      description =
          "Value size in bytes. Values are random, from a fixed seed (default: ${DEFAULT-VALUE}).")
  int valueBytes;

  BenchKeySpace space(long keys, boolean sequential) {
    if (prefix.isEmpty()) {
      throw KvCommandException.badArguments(
          "--prefix must not be empty: all keys on the server would be deleted");
    }
    AbstractBenchCommand.checkRange("--key-size", keyBytes, 1, MAX_KEY_BYTES);
    try {
      return new BenchKeySpace(prefix, keyBytes, keys, sequential);
    } catch (IllegalArgumentException e) {
      throw KvCommandException.badArguments(String.valueOf(e.getMessage()));
    }
  }

  RandomValuePool values(int minBytes) {
    AbstractBenchCommand.checkRange("--val-size", valueBytes, minBytes, MAX_VALUE_BYTES);
    return new RandomValuePool(valueBytes);
  }
}
