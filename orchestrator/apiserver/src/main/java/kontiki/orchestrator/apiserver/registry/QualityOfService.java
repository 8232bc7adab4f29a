package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Computes the QoS class of a pod (https://kubernetes.io/docs/concepts/workloads/pods/pod-qos/).
 * Pure.
 */
final class QualityOfService {
  private static final List<String> COUNTED = List.of("cpu", "memory");

  private QualityOfService() {}

  static String of(JsonObject podSpec) {
    boolean any = false;
    boolean guaranteed = true;
    for (JsonObject one : counted(podSpec)) {
      Amounts limits = PodAmounts.of(one, "limits");
      Amounts requests = PodAmounts.of(one, "requests");
      for (String resource : COUNTED) {
        Quantity limit = limits.get(resource);
        Quantity request = requests.get(resource);
        boolean limited = limit != null && limit.signum() > 0;
        any |= limited || request != null && request.signum() > 0;
        boolean equal = limit != null && (request == null || request.compareTo(limit) == 0);
        guaranteed &= limited && equal;
      }
    }
    if (!any) {
      return "BestEffort";
    }
    return guaranteed ? "Guaranteed" : "Burstable";
  }

  /** Pod-level resources take precedence over those of the containers (KEP-2837). */
  private static List<JsonObject> counted(JsonObject podSpec) {
    boolean ofPod =
        Stream.of("requests", "limits")
            .anyMatch(which ->
                PodAmounts.of(podSpec, which).names().stream().anyMatch(PodAmounts::isOfPods));
    return ofPod
        ? List.of(podSpec)
        : Stream.of("containers", "initContainers")
            .flatMap(which -> podSpec.objects(which).stream())
            .toList();
  }
}
