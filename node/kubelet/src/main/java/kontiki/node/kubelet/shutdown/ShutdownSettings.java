package kontiki.node.kubelet.shutdown;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.base.text.GoDurationParser;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The grace periods for graceful node shutdown.
 *
 * @param groups terminated one after another, by ascending priority; empty if graceful shutdown is
 *     disabled
 */
public record ShutdownSettings(List<PriorityGroup> groups) {
  private static final int CRITICAL_PRIORITY = 2_000_000_000;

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

  /** Assigns pods to groups. Pods below the lowest priority go into the lowest group. */
  Map<PriorityGroup, List<Pod>> grouped(List<Pod> pods) {
    Map<PriorityGroup, List<Pod>> grouped = new LinkedHashMap<>();
    groups.forEach(group -> grouped.put(group, new ArrayList<>()));
    for (Pod pod : pods) {
      int priority =
          StaticMirrorCriticalPods.isCritical(pod)
              ? Math.max(CRITICAL_PRIORITY, StaticMirrorCriticalPods.priority(pod))
              : StaticMirrorCriticalPods.priority(pod);
      PriorityGroup podGroup =
          groups.reversed().stream()
              .filter(group -> group.priority <= priority)
              .findFirst()
              .orElse(groups.getFirst());
      grouped.getOrDefault(podGroup, new ArrayList<>()).add(pod);
    }
    return grouped;
  }
}
