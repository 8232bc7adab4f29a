package kontiki.node.kubelet.settings;

import java.time.Duration;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.Quantity;

/**
 * How far processes, logs and images may grow.
 *
 * @param podProcesses of each pod, threads included; less than 1 for no limit
 * @param logBytes a container's log of more is moved away
 * @param logFiles so many are kept of each run, with the one that is written
 * @param imagesHighPercent of the disk, from which on unused images go; 100 for never
 * @param imagesLowPercent down to which they go
 * @param imageLeastAge for so long an image must have been unused
 */
public record NodeLimits(
    long podProcesses,
    long logBytes,
    long logFiles,
    long imagesHighPercent,
    long imagesLowPercent,
    Duration imageLeastAge) {
  /** The kernel takes no higher limit. */
  private static final long MOST_PROCESSES = 1 << 22;

  /** Those of Kubernetes. */
  public static final NodeLimits DEFAULT = of(new JsonObject());

  /** Takes the fields that it knows out of a KubeletConfiguration. */
  static NodeLimits of(JsonObject fields) {
    long high = number(fields, "imageGCHighThresholdPercent", 85, 0, 100);
    long low = number(fields, "imageGCLowThresholdPercent", 80, 0, 100);
    if (low >= high) {
      throw new IllegalArgumentException(
          "imageGCLowThresholdPercent: %d must be less than imageGCHighThresholdPercent, %d"
              .formatted(low, high));
    }
    return new NodeLimits(
        number(fields, "podPidsLimit", -1, -1, MOST_PROCESSES),
        logBytes(fields),
        number(fields, "containerLogMaxFiles", 5, 2, Integer.MAX_VALUE),
        high,
        low,
        imageLeastAge(fields));
  }

  private static String take(JsonObject fields, String name, Object usual) {
    return Objects.requireNonNullElse(fields.remove(name), usual).toString();
  }

  private static long number(JsonObject fields, String name, long usual, long least, long most) {
    String text = take(fields, name, usual);
    if (!text.matches("-?\\d{1,18}")
        || Long.parseLong(text) < least
        || Long.parseLong(text) > most) {
      throw new IllegalArgumentException(
          "%s: write a number from %d to %d instead of \"%s\"".formatted(name, least, most, text));
    }
    return Long.parseLong(text);
  }

  private static long logBytes(JsonObject fields) {
    String text = take(fields, "containerLogMaxSize", "10Mi");
    String advice = "containerLogMaxSize: write a size such as 10Mi instead of \"" + text + "\"";
    long bytes;
    try {
      bytes = Quantity.parse(text).units();
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(advice, wrong);
    }
    if (bytes <= 0) {
      throw new IllegalArgumentException(advice);
    }
    return bytes;
  }

  /** Files that kubeadm writes say {@code 0s} for the default. */
  private static Duration imageLeastAge(JsonObject fields) {
    String text = take(fields, "imageMinimumGCAge", "0s");
    Long nanos = GoDuration.parse(text);
    if (nanos == null || nanos < 0) {
      throw new IllegalArgumentException(
          "imageMinimumGCAge: write a time such as 2m instead of \"" + text + "\"");
    }
    return nanos == 0 ? Duration.ofMinutes(2) : Duration.ofNanos(nanos);
  }
}
