package kontiki.node.kubelet.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import kontiki.base.text.GoDurationParser;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The grace periods for graceful node shutdown.
 *
 * @param groups terminated one after another, by ascending priority; empty if graceful shutdown is
 *     disabled
 */
public record ShutdownSettings(List<PriorityGroup> groups) {
  public static final int CRITICAL_PRIORITY = 2_000_000_000;

  /** Pods that are terminated together. The priority is the lowest in the group. */
  public record PriorityGroup(int priority, Duration gracePeriod) {}

  public ShutdownSettings {
    groups = groups.stream().sorted(Comparator.comparing(PriorityGroup::priority)).toList();
  }

  /**
   * Parses the shutdown fields of a KubeletConfiguration and removes them from it.
   *
   * @throws IllegalArgumentException naming the invalid field
   */
  public static ShutdownSettings of(JsonObject fields) {
    Duration total = duration(fields, "shutdownGracePeriod");
    Duration critical = duration(fields, "shutdownGracePeriodCriticalPods");
    List<JsonObject> byPriority = fields.objects("shutdownGracePeriodByPodPriority");
    fields.remove("shutdownGracePeriodByPodPriority");
    if (!byPriority.isEmpty() && !total.isZero()) {
      throw new IllegalArgumentException(
          "shutdownGracePeriodByPodPriority: cannot be set together with shutdownGracePeriod");
    }
    if (critical.compareTo(total) > 0) {
      throw new IllegalArgumentException(
          "shutdownGracePeriodCriticalPods: must not be longer than shutdownGracePeriod");
    }
    List<PriorityGroup> groups = new ArrayList<>();
    if (!total.isZero()) {
      groups.add(new PriorityGroup(0, total.minus(critical)));
      groups.add(new PriorityGroup(CRITICAL_PRIORITY, critical));
    }
    for (JsonObject one : byPriority) {
      groups.add(
          new PriorityGroup(
              (int) one.integer("priority", 0),
              Duration.ofSeconds(one.integer("shutdownGracePeriodSeconds", 0))));
    }
    return new ShutdownSettings(groups);
  }

  private static Duration duration(JsonObject fields, String name) {
    Object value = fields.remove(name);
    return value == null ? Duration.ZERO : GoDurationParser.parseUnsigned(name, value.toString());
  }
}
