package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.TaintBuilder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.client.Timestamps;
import org.jspecify.annotations.Nullable;

/** Interprets node conditions and derives the corresponding taints. Pure. */
public final class NodeHealth {
  static final String NOT_READY = "node.kubernetes.io/not-ready";
  static final String UNREACHABLE = "node.kubernetes.io/unreachable";
  static final String UNSCHEDULABLE = "node.kubernetes.io/unschedulable";
  static final String NO_SCHEDULE = "NoSchedule";
  static final String NO_EXECUTE = "NoExecute";

  /** The conditions that the kubelet reports. */
  static final List<String> KUBELET_CONDITIONS =
      List.of("Ready", "MemoryPressure", "DiskPressure", "PIDPressure");

  private static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
  private static final Map<String, String> CONDITION_TAINTS = conditionTaints();

  private NodeHealth() {}

  private static Map<String, String> conditionTaints() {
    Map<String, String> out = new LinkedHashMap<>();
    out.put("MemoryPressure", "node.kubernetes.io/memory-pressure");
    out.put("DiskPressure", "node.kubernetes.io/disk-pressure");
    out.put("PIDPressure", "node.kubernetes.io/pid-pressure");
    out.put("NetworkUnavailable", "node.kubernetes.io/network-unavailable");
    return out;
  }

  static Optional<NodeCondition> condition(Node node, String type) {
    if (node.getStatus() == null || node.getStatus().getConditions() == null) {
      return Optional.empty();
    }
    return node.getStatus().getConditions().stream()
        .filter(c -> type.equals(c.getType()))
        .findFirst();
  }

  /** Returns the Ready condition's status: True, False or Unknown (also if it is missing). */
  static String readyStatus(Node node) {
    return condition(node, "Ready").map(NodeCondition::getStatus).orElse("Unknown");
  }

  public static boolean isReady(Node node) {
    return node.getStatus() != null
        && node.getStatus().getConditions().stream()
            .anyMatch(each -> "Ready".equals(each.getType()) && "True".equals(each.getStatus()));
  }

  /** Returns whether the node is tainted as shut down. */
  public static boolean hasOutOfServiceTaint(Node node) {
    return taints(node).stream().anyMatch(taint -> OUT_OF_SERVICE.equals(taint.getKey()));
  }

  static List<Taint> taints(Node node) {
    return node.getSpec() == null || node.getSpec().getTaints() == null
        ? List.of()
        : node.getSpec().getTaints();
  }

  /**
   * Returns the taints that the node should have. Condition taints follow the conditions, and all
   * others are preserved. An existing taint keeps its timestamp.
   *
   * @param evict whether a node that is not ready also gets a NoExecute taint
   */
  static List<Taint> desiredTaints(Node node, boolean evict, Instant now) {
    List<Taint> out = new ArrayList<>(taints(node));
    out.removeIf(NodeHealth::isManagedTaint);
    String ready = readyStatus(node);
    if (!ready.equals("True")) {
      boolean known = condition(node, "Ready").isPresent();
      String key = ready.equals("Unknown") && known ? UNREACHABLE : NOT_READY;
      out.add(existingOrNewTaint(node, key, NO_SCHEDULE, now));
      if (evict) {
        // The tolerated time goes on when a node changes between not ready and unreachable.
        Instant since =
            taints(node).stream()
                .filter(NodeHealth::isEvictionTaint)
                .flatMap(taint -> Timestamps.parse(taint.getTimeAdded()).stream())
                .findFirst()
                .orElse(now);
        out.add(existingOrNewTaint(node, key, NO_EXECUTE, since));
      }
    }
    CONDITION_TAINTS.forEach((type, key) -> {
      if (condition(node, type).filter(c -> "True".equals(c.getStatus())).isPresent()) {
        out.add(existingOrNewTaint(node, key, NO_SCHEDULE, now));
      }
    });
    if (node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable())) {
      out.add(existingOrNewTaint(node, UNSCHEDULABLE, NO_SCHEDULE, now));
    }
    return out;
  }

  /** Returns whether the node has the not-ready or unreachable NoExecute taint. */
  static boolean hasEvictionTaint(Node node) {
    return taints(node).stream().anyMatch(NodeHealth::isEvictionTaint);
  }

  private static boolean isEvictionTaint(Taint taint) {
    return NO_EXECUTE.equals(taint.getEffect())
        && (taint.getKey().equals(NOT_READY) || taint.getKey().equals(UNREACHABLE));
  }

  private static boolean isManagedTaint(Taint taint) {
    String key = taint.getKey();
    return isEvictionTaint(taint)
        || (NO_SCHEDULE.equals(taint.getEffect())
            && (Set.of(NOT_READY, UNREACHABLE, UNSCHEDULABLE).contains(key)
                || CONDITION_TAINTS.containsValue(key)));
  }

  private static Taint existingOrNewTaint(Node node, String key, String effect, Instant now) {
    return taints(node).stream()
        .filter(t -> key.equals(t.getKey()) && effect.equals(t.getEffect()))
        .findFirst()
        .orElseGet(() ->
            new TaintBuilder()
                .withKey(key)
                .withEffect(effect)
                .withTimeAdded(Timestamps.format(now))
                .build());
  }

  /** Returns an unreachable node's conditions, with those from the kubelet set to Unknown. */
  static List<NodeCondition> unknownConditions(Node node, Instant now) {
    List<NodeCondition> out = new ArrayList<>();
    Map<String, NodeCondition> left = new LinkedHashMap<>();
    for (String type : KUBELET_CONDITIONS) {
      NodeCondition before = condition(node, type).orElse(null);
      boolean already = before != null && "Unknown".equals(before.getStatus());
      left.put(type, already ? before : unknown(node, type, before, now));
    }
    if (node.getStatus() != null) {
      for (NodeCondition condition : node.getStatus().getConditions()) {
        NodeCondition changed = left.remove(condition.getType());
        out.add(changed == null ? condition : changed);
      }
    }
    out.addAll(left.values());
    return out;
  }

  private static NodeCondition unknown(
      Node node, String type, @Nullable NodeCondition before, Instant now) {
    boolean neverReported = before == null;
    return new NodeConditionBuilder()
        .withType(type)
        .withStatus("Unknown")
        .withReason(neverReported ? "NodeStatusNeverUpdated" : "NodeStatusUnknown")
        .withMessage(
            neverReported
                ? "Kubelet never posted node status."
                : "Kubelet stopped posting node status.")
        .withLastHeartbeatTime(
            before == null
                ? node.getMetadata().getCreationTimestamp()
                : before.getLastHeartbeatTime())
        .withLastTransitionTime(Timestamps.format(now))
        .build();
  }
}
