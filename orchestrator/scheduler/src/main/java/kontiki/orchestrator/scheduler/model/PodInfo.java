package kontiki.orchestrator.scheduler.model;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * A pod with precomputed data for scheduling.
 *
 * @param nonZeroRequests the requests with defaults for containers that have none, used for scoring
 * @param deviceClasses the DeviceClass for each extended resource that has one; set only while the
 *     pod is scheduled
 */
public record PodInfo(
    Pod pod,
    ResourceAmounts requests,
    ResourceAmounts nonZeroRequests,
    List<HostPort> hostPorts,
    List<PodAffinityTerm> affinity,
    List<PodAffinityTerm> antiAffinity,
    List<WeightedPodAffinityTerm> preferredAffinity,
    List<WeightedPodAffinityTerm> preferredAntiAffinity,
    Map<String, String> deviceClasses) {

  /**
   * Everything that the node-local filters and scores read from a pod. Pods with equal requirements
   * get the same results from them on the same node.
   */
  public record NodeRequirements(
      String nodeName,
      @Nullable Map<String, String> nodeSelector,
      @Nullable NodeAffinity affinity,
      @Nullable List<Toleration> tolerations,
      List<HostPort> hostPorts,
      ResourceAmounts requests,
      ResourceAmounts nonZeroRequests,
      Map<String, String> deviceClasses) {}

  public static PodInfo of(Pod pod) {
    // A pod created with a nodeName bypasses the limits; its terms must not slow down other pods.
    Affinity affinity =
        SchedulerPodSpecLimits.hasTooManyPodRules(pod.getSpec())
            ? null
            : pod.getSpec().getAffinity();
    var podAffinity = affinity == null ? null : affinity.getPodAffinity();
    var podAntiAffinity = affinity == null ? null : affinity.getPodAntiAffinity();
    ResourceAmounts requests = ResourceAmounts.requests(pod, false);
    return new PodInfo(
        pod,
        requests,
        ResourceAmounts.needsDefaults(pod.getSpec())
            ? ResourceAmounts.requests(pod, true)
            : requests,
        HostPort.of(pod),
        podAffinity == null
            ? List.of()
            : required(podAffinity.getRequiredDuringSchedulingIgnoredDuringExecution()),
        podAntiAffinity == null
            ? List.of()
            : required(podAntiAffinity.getRequiredDuringSchedulingIgnoredDuringExecution()),
        podAffinity == null
            ? List.of()
            : weighted(podAffinity.getPreferredDuringSchedulingIgnoredDuringExecution()),
        podAntiAffinity == null
            ? List.of()
            : weighted(podAntiAffinity.getPreferredDuringSchedulingIgnoredDuringExecution()),
        Map.of());
  }

  public PodInfo withDeviceClasses(Map<String, String> classes) {
    return new PodInfo(
        pod,
        requests,
        nonZeroRequests,
        hostPorts,
        affinity,
        antiAffinity,
        preferredAffinity,
        preferredAntiAffinity,
        Map.copyOf(classes));
  }

  /** Returns whether the pod uses dynamic resource allocation. */
  public boolean needsDevices() {
    return !pod.getSpec().getResourceClaims().isEmpty() || !deviceClasses.isEmpty();
  }

  /**
   * Returns whether the pod has claims, or requests a resource that a DeviceClass could provide.
   */
  public boolean mayNeedDevices() {
    return needsDevices()
        || (!requests.extended().isEmpty()
            && requests.extended().keySet().stream().anyMatch(name -> name.contains("/")));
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
  public boolean hasAffinityTerms() {
    return !(affinity.isEmpty()
        && antiAffinity.isEmpty()
        && preferredAffinity.isEmpty()
        && preferredAntiAffinity.isEmpty());
  }

  public NodeRequirements nodeRequirements() {
    PodSpec spec = pod.getSpec();
    return new NodeRequirements(
        Pods.nodeName(pod),
        spec.getNodeSelector(),
        spec.getAffinity() == null ? null : spec.getAffinity().getNodeAffinity(),
        spec.getTolerations(),
        hostPorts,
        requests,
        nonZeroRequests,
        deviceClasses);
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
