package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import kontiki.node.kubelet.plan.PodCgroupResourceCalculator.Qos;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.value.Quantity;

/**
 * Chooses the pods to stop for a critical pod, as Kubernetes' kubelet does: as few Guaranteed pods
 * as possible, then as few Burstable and BestEffort ones. Pure.
 */
public final class PreemptionPlanner {
  /** An admitted pod and what it has. */
  public record Candidate(Pod pod, Amounts amounts) {}

  private PreemptionPlanner() {}

  /** Returns pods that together have the missing amounts, or none if that is not possible. */
  public static List<Pod> victims(Pod critical, List<Candidate> admitted, Amounts missing) {
    List<Candidate> remaining = new ArrayList<>(admitted);
    remaining.removeIf(one ->
        StaticMirrorCriticalPods.isCritical(one.pod)
            && (one.pod.getSpec().getPriority() == null
                || StaticMirrorCriticalPods.priority(one.pod)
                    >= StaticMirrorCriticalPods.priority(critical)));
    if (!without(missing, remaining).isEmpty()) {
      return List.of();
    }
    List<Candidate> victims = new ArrayList<>();
    for (Qos qos : List.of(Qos.GUARANTEED, Qos.BURSTABLE, Qos.BEST_EFFORT)) {
      List<Candidate> ofClass = new ArrayList<>(remaining);
      ofClass.removeIf(one -> PodCgroupResourceCalculator.qos(one.pod.getSpec()) != qos);
      remaining.removeAll(ofClass);
      Amounts needed = without(without(missing, remaining), victims);
      while (!needed.isEmpty()) {
        Candidate best = Collections.min(ofClass, closestTo(needed));
        ofClass.remove(best);
        victims.add(best);
        needed = without(needed, List.of(best));
      }
    }
    return victims.stream().map(Candidate::pod).toList();
  }

  /** Returns by how much the amounts exceed the limits, for the resources where they do. */
  public static Amounts excess(Amounts amounts, Amounts limits) {
    Amounts excess = Amounts.NONE;
    for (String name : amounts.names()) {
      Quantity difference = amount(amounts, name).minus(amount(limits, name));
      excess = difference.signum() > 0 ? excess.with(name, difference) : excess;
    }
    return excess;
  }

  private static Amounts without(Amounts needed, List<Candidate> pods) {
    return excess(
        needed, pods.stream().map(Candidate::amounts).reduce(Amounts.NONE, Amounts::plus));
  }

  private static Comparator<Candidate> closestTo(Amounts needed) {
    return Comparator.<Candidate>comparingDouble(one ->
            excess(needed, one.amounts).byName().entrySet().stream()
                .mapToDouble(left ->
                    Math.pow(
                        left.getValue().value().doubleValue()
                            / amount(needed, left.getKey()).value().doubleValue(),
                        2))
                .sum())
        .thenComparing(one -> amount(one.amounts, "memory"))
        .thenComparing(one -> amount(one.amounts, "cpu"));
  }

  private static Quantity amount(Amounts amounts, String name) {
    return Objects.requireNonNullElse(amounts.get(name), Quantity.ZERO);
  }
}
