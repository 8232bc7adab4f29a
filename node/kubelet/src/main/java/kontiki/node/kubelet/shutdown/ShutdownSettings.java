package kontiki.node.kubelet.shutdown;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.GoDuration;

/**
 * The grace periods for graceful node shutdown.
 *
 * @param groups terminated one after another, by ascending priority; empty if graceful shutdown is
 *     disabled
 */
public record ShutdownSettings(List<Group> groups) {
  private static final int CRITICAL = 2_000_000_000;

  /**
   * Pods that are terminated together.
   *
   * @param priority the lowest priority in the group
   */
  public record Group(int priority, Duration time) {}

  public ShutdownSettings {
    groups = groups.stream().sorted(Comparator.comparing(Group::priority)).toList();
  }

  /**
   * Parses the shutdown fields of a KubeletConfiguration and removes them from it.
   *
   * @throws IllegalArgumentException naming the invalid field
   */
  public static ShutdownSettings of(JsonObject fields) {
    Duration whole = duration(fields, "shutdownGracePeriod");
    Duration critical = duration(fields, "shutdownGracePeriodCriticalPods");
    List<JsonObject> each = fields.objects("shutdownGracePeriodByPodPriority");
    fields.remove("shutdownGracePeriodByPodPriority");
    if (!each.isEmpty() && !whole.isZero()) {
      throw new IllegalArgumentException(
          "shutdownGracePeriodByPodPriority: cannot be set together with shutdownGracePeriod");
    }
    if (critical.compareTo(whole) > 0) {
      throw new IllegalArgumentException(
          "shutdownGracePeriodCriticalPods: must not be longer than shutdownGracePeriod");
    }
    List<Group> groups = new ArrayList<>();
    if (!whole.isZero()) {
      groups.add(new Group(0, whole.minus(critical)));
      groups.add(new Group(CRITICAL, critical));
    }
    for (JsonObject one : each) {
      groups.add(
          new Group(
              (int) one.integer("priority", 0),
              Duration.ofSeconds(one.integer("shutdownGracePeriodSeconds", 0))));
    }
    return new ShutdownSettings(groups);
  }

  private static Duration duration(JsonObject fields, String name) {
    Object value = fields.remove(name);
    Long nanos = value == null ? Long.valueOf(0) : GoDuration.parse(value.toString());
    if (nanos == null || nanos < 0) {
      throw new IllegalArgumentException(name + ": \"" + value + "\" is not a valid duration");
    }
    return Duration.ofNanos(nanos);
  }

  /** Assigns pods to groups. Pods below the lowest priority go into the lowest group. */
  Map<Group, List<Pod>> grouped(List<Pod> pods) {
    Map<Group, List<Pod>> grouped = new LinkedHashMap<>();
    groups.forEach(group -> grouped.put(group, new ArrayList<>()));
    for (Pod pod : pods) {
      int priority =
          PodOrigin.isCritical(pod)
              ? Math.max(CRITICAL, PodOrigin.priority(pod))
              : PodOrigin.priority(pod);
      Group its =
          groups.reversed().stream()
              .filter(group -> group.priority <= priority)
              .findFirst()
              .orElse(groups.getFirst());
      grouped.getOrDefault(its, new ArrayList<>()).add(pod);
    }
    return grouped;
  }
}
