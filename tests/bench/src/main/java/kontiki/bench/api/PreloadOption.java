package kontiki.bench.api;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import picocli.CommandLine.Option;

/** The number of objects to create before the first round. */
final class PreloadOption {
  @Option(
      names = "--objects",
      paramLabel = "N",
      defaultValue = "1000",
      description = "The number of objects to preload (default: ${DEFAULT-VALUE}).")
  private int count;

  int count() {
    ApiBenchOptions.check("--objects", count, 1, AbstractRequestBench.MAX_OBJECTS);
    return count;
  }

  SequencedMap<String, String> settings() {
    var settings = new LinkedHashMap<String, String>();
    settings.put("objects", Integer.toString(count));
    return settings;
  }
}
