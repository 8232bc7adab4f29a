package kontiki.bench.kv;

import java.util.SequencedMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Base class for the two watch benchmarks, which run one writer and many watchers and differ only
 * in their defaults.
 */
abstract class AbstractWatchBenchCommand extends AbstractBenchCommand {
  private static final int MAX_WATCHERS = 100_000;
  private static final int MAX_STREAMS = 10_000;
  private static final int MAX_KEYS = 100_000;

  @Mixin private BenchKeyOptions keys = new BenchKeyOptions();

  @Option(
      names = "--watched-keys",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of keys, written round-robin; watcher i watches key i modulo N (default:"
              + " ${DEFAULT-VALUE}).")
  private int watchedKeys;

  final KvBenchWorkload watchWorkload(String name, int watchers, int streams, double rate) {
    checkRange("--watchers", watchers, 1, MAX_WATCHERS);
    checkRange("--streams", streams, 1, MAX_STREAMS);
    checkRange("--watched-keys", watchedKeys, 1, MAX_KEYS);
    checkRange("--put-rate", rate, 0, MAX_RATE);
    return new KvWatchWorkload(
        name,
        watchers,
        streams,
        keys.space(watchedKeys, true),
        keys.values(TimestampedPutOperation.STAMP_BYTES),
        new KvRequestWorkload.Load(1, rate));
  }

  final void settings(
      SequencedMap<String, String> settings, int watchers, int streams, double rate) {
    settings.put("watchers", Integer.toString(watchers));
    settings.put("streams", Integer.toString(streams));
    settings.put("watched-keys", Integer.toString(watchedKeys));
    settings.put("put-rate", rate == 0 ? "0" : Double.toString(rate));
    settings.put("key-size", Integer.toString(keys.keyBytes));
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
