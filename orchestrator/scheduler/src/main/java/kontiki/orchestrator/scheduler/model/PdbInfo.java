package kontiki.orchestrator.scheduler.model;

import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.util.Set;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * The number of disruptions that a PodDisruptionBudget currently allows.
 *
 * @param disruptedPods the names of the pods already counted as disrupted
 */
public record PdbInfo(
    String namespace,
    @Nullable LabelSelector selector,
    int disruptionsAllowed,
    Set<String> disruptedPods) {
  public PdbInfo {
    disruptedPods = Set.copyOf(disruptedPods);
  }

  public static PdbInfo of(PodDisruptionBudget budget) {
    var status = budget.getStatus();
    Integer disruptionsAllowed = status == null ? null : status.getDisruptionsAllowed();
    return new PdbInfo(
        budget.getMetadata().getNamespace(),
        budget.getSpec() == null ? null : budget.getSpec().getSelector(),
        disruptionsAllowed == null ? 0 : disruptionsAllowed,
        status == null || status.getDisruptedPods() == null
            ? Set.of()
            : status.getDisruptedPods().keySet());
  }

  /** Returns whether preempting the pod would count against this budget. */
  public boolean covers(PodInfo pod) {
    return namespace.equals(pod.namespace())
        && selector != null
        && !LabelSelectors.isEmpty(selector)
        && LabelSelectors.matches(selector, pod.labels())
        && !disruptedPods.contains(pod.pod().getMetadata().getName());
  }
}
