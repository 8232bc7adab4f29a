package kontiki.node.kubelet.settings;

import java.time.Duration;
import kontiki.orchestrator.api.value.Quantity;

/**
 * The limits for PIDs, container logs and image garbage collection.
 *
 * @param podPidsLimit the maximum number of processes and threads per pod; less than 1 for no limit
 * @param logBytes the size above which a container log is rotated
 * @param logFiles the number of log files kept per container run, including the current one
 * @param logArchive the budget for older log files and the logs of deleted pods
 * @param imagesHighPercent the disk usage at which image garbage collection starts; 100 disables it
 * @param imagesLowPercent the disk usage at which it stops
 * @param imageMinimumGcAge how long an image must be unused before it is removed
 * @param imageMaximumGcAge how long it may be unused, whatever the disk usage; zero for no limit
 */
public record PidLogImageLimits(
    long podPidsLimit,
    long logBytes,
    long logFiles,
    LogArchiveSettings logArchive,
    long imagesHighPercent,
    long imagesLowPercent,
    Duration imageMinimumGcAge,
    Duration imageMaximumGcAge) {
  /** The highest limit that the kernel accepts. */
  private static final int MAX_PIDS = 1 << 22;

  /** Kubernetes' defaults. */
  public static final PidLogImageLimits DEFAULT = of(ConfigFields.DEFAULTS);

  static PidLogImageLimits of(ConfigFields fields) {
    long high = fields.number("imageGCHighThresholdPercent", 0, 100);
    long low = fields.number("imageGCLowThresholdPercent", 0, 100);
    if (low >= high) {
      throw new IllegalArgumentException(
          "imageGCLowThresholdPercent: %d must be less than imageGCHighThresholdPercent, %d"
              .formatted(low, high));
    }
    return new PidLogImageLimits(
        fields.number("podPidsLimit", -1, MAX_PIDS),
        size(fields, "containerLogMaxSize", 1),
        fields.atLeast("containerLogMaxFiles", 2),
        new LogArchiveSettings(
            size(fields, "containerLogArchiveMaxSize", 0),
            fields.duration("containerLogArchiveMaxAge")),
        high,
        low,
        fields.duration("imageMinimumGCAge"),
        fields.duration("imageMaximumGCAge"));
  }

  private static long size(ConfigFields fields, String name, long min) {
    long bytes;
    try {
      bytes = Quantity.parse(fields.text(name)).units();
    } catch (IllegalArgumentException _) {
      throw fields.invalid(name, "a size such as 10Mi");
    }
    if (bytes < min) {
      throw fields.invalid(name, "a size of at least " + min);
    }
    return bytes;
  }
}
