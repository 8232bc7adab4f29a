package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.time.Duration;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.apiserver.events.EventArchiveSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for the event archive. */
public final class EventArchiveOptions {
  private static final long MIN_BYTES = 1 << 20;

  @Option(
      names = "--event-archive-dir",
      paramLabel = "DIR",
      description =
          "Directory in which to keep events after they expire, for 'kontiki ctl events'. Without"
              + " it, they are not kept.")
  private @Nullable Path directory;

  @Option(
      names = "--event-archive-max-size",
      paramLabel = "SIZE",
      defaultValue = "128Mi",
      description =
          "Disk space for archived events; 0 turns the archive off. Default: ${DEFAULT-VALUE}.")
  private String maxSize = "";

  @Option(
      names = "--event-archive-max-age",
      paramLabel = "DURATION",
      defaultValue = "168h",
      description = "How long archived events are kept. Default: ${DEFAULT-VALUE}.")
  private String maxAge = "";

  /** Returns null if events are not archived. */
  public @Nullable EventArchiveSettings settings() {
    long bytes =
        ApiServerFlagParser.parseOrFail("--event-archive-max-size", maxSize, Quantity::parse)
            .units();
    if (bytes != 0 && bytes < MIN_BYTES) {
      throw new IllegalArgumentException("--event-archive-max-size: must be 0, or at least 1Mi");
    }
    Duration age = GoDurationParser.parseUnsigned("--event-archive-max-age", maxAge);
    if (age.compareTo(Duration.ofHours(1)) < 0) {
      throw new IllegalArgumentException(
          "--event-archive-max-age: must be at least 1h, the lifetime of a live event");
    }
    return directory == null || bytes == 0 ? null : new EventArchiveSettings(directory, bytes, age);
  }
}
