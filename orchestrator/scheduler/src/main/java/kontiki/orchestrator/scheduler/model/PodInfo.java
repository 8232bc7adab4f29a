package kontiki.orchestrator.scheduler.model;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;

/**
 * A pod with precomputed data for scheduling.
 *
 * @param requests the pod's resource requests
 * @param comparable the requests with defaults for containers that have none, used for scoring
 */
public record PodInfo(
    Pod pod,
    Resources requests,
    Resources comparable,
    List<HostPort> hostPorts,
    List<PodAffinityTerm> affinity,
    List<PodAffinityTerm> antiAffinity,
    List<WeightedPodAffinityTerm> preferred,
    List<WeightedPodAffinityTerm> avoided) {

  public static PodInfo of(Pod pod) {
    // A pod created with a nodeName bypasses the limits; its terms must not slow down other pods.
    Affinity affinity =
        PodLimits.hasTooManyPodRules(pod.getSpec()) ? null : pod.getSpec().getAffinity();
    var near = affinity == null ? null : affinity.getPodAffinity();
    var far = affinity == null ? null : affinity.getPodAntiAffinity();
    return new PodInfo(
        pod,
        Resources.requests(pod, false),
        Resources.requests(pod, true),
        HostPort.of(pod),
        near == null
            ? List.of()
            : required(near.getRequiredDuringSchedulingIgnoredDuringExecution()),
        far == null ? List.of() : required(far.getRequiredDuringSchedulingIgnoredDuringExecution()),
        near == null
            ? List.of()
            : weighted(near.getPreferredDuringSchedulingIgnoredDuringExecution()),
        far == null
            ? List.of()
            : weighted(far.getPreferredDuringSchedulingIgnoredDuringExecution()));
  }

  private static List<PodAffinityTerm> required(List<PodAffinityTerm> terms) {
    return terms.stream().filter(PodInfo::isComplete).toList();
  }

  private static List<WeightedPodAffinityTerm> weighted(List<WeightedPodAffinityTerm> terms) {
    return terms.stream()
        .filter(term -> term.getWeight() != null && isComplete(term.getPodAffinityTerm()))
        .toList();
  }

  /** Terms are also evaluated for other pods, and an incomplete term must not make those fail. */
  private static boolean isComplete(@Nullable PodAffinityTerm term) {
    return term != null && term.getTopologyKey() != null;
  }

  /** Returns whether the pod has any pod affinity or anti-affinity terms. */
  boolean isChoosy() {
    return !(affinity.isEmpty()
        && antiAffinity.isEmpty()
        && preferred.isEmpty()
        && avoided.isEmpty());
  }

  public String key() {
    return Store.key(pod);
  }

  public String uid() {
    String uid = pod.getMetadata().getUid();
    return uid == null ? "" : uid;
  }

  public String namespace() {
    return pod.getMetadata().getNamespace();
  }

  public Map<String, String> labels() {
    return LabelSelectors.labels(pod);
  }

  public boolean terminating() {
    return pod.getMetadata().getDeletionTimestamp() != null;
  }

  public int priority() {
    Integer priority = pod.getSpec().getPriority();
    return priority == null ? 0 : priority;
  }
}
