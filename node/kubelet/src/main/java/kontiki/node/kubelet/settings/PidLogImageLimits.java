package kontiki.node.kubelet.settings;

import java.time.Duration;
import java.util.Objects;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.tree.JsonObject;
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
 */
public record PidLogImageLimits(
    long podPidsLimit,
    long logBytes,
    long logFiles,
    LogArchiveSettings logArchive,
    long imagesHighPercent,
    long imagesLowPercent,
    Duration imageMinimumGcAge) {
  /** The highest limit that the kernel accepts. */
  private static final long MAX_PIDS = 1 << 22;

  /** Kubernetes' defaults. */
  public static final PidLogImageLimits DEFAULT = of(new JsonObject());

  /** Parses the limit fields of a KubeletConfiguration and removes them from it. */
  static PidLogImageLimits of(JsonObject fields) {
    long high = number(fields, "imageGCHighThresholdPercent", 85, 0, 100);
    long low = number(fields, "imageGCLowThresholdPercent", 80, 0, 100);
    if (low >= high) {
      throw new IllegalArgumentException(
          "imageGCLowThresholdPercent: %d must be less than imageGCHighThresholdPercent, %d"
              .formatted(low, high));
    }
    return new PidLogImageLimits(
        number(fields, "podPidsLimit", -1, -1, MAX_PIDS),
        size(fields, "containerLogMaxSize", "10Mi", 1),
        number(fields, "containerLogMaxFiles", 5, 2, Integer.MAX_VALUE),
        new LogArchiveSettings(
            size(fields, "containerLogArchiveMaxSize", "1Gi", 0),
            duration(fields, "containerLogArchiveMaxAge", "168h")),
        high,
        low,
        imageMinimumGcAge(fields));
  }

  private static String take(JsonObject fields, String name, Object defaultValue) {
    return Objects.requireNonNullElse(fields.remove(name), defaultValue).toString();
  }

  private static long number(
      JsonObject fields, String name, long defaultValue, long min, long max) {
    String text = take(fields, name, defaultValue);
    if (!text.matches("-?\\d{1,18}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
      throw new IllegalArgumentException(
          "%s: must be a number from %d to %d, got \"%s\"".formatted(name, min, max, text));
    }
    return Long.parseLong(text);
  }

  private static long size(JsonObject fields, String name, String defaultValue, long min) {
    String text = take(fields, name, defaultValue);
    String message = name + ": must be a size such as " + defaultValue + ", got \"" + text + "\"";
    long bytes;
    try {
      bytes = Quantity.parse(text).units();
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(message, invalid);
    }
    if (bytes < min) {
      throw new IllegalArgumentException(message);
    }
    return bytes;
  }

  /** kubeadm writes {@code 0s} to mean the default. */
  private static Duration imageMinimumGcAge(JsonObject fields) {
    Duration age = duration(fields, "imageMinimumGCAge", "0s");
    return age.isZero() ? Duration.ofMinutes(2) : age;
  }

  private static Duration duration(JsonObject fields, String name, String defaultValue) {
    return GoDurationParser.parseUnsigned(name, take(fields, name, defaultValue));
  }
}
