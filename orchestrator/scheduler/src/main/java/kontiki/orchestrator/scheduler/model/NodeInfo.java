package kontiki.orchestrator.scheduler.model;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * A node with its pods and their aggregated requests. Immutable.
 *
 * @param maxPods the node's pod limit
 * @param nonZeroRequested the sum of {@link PodInfo#nonZeroRequests}
 * @param podsWithAffinity the pods that have pod affinity or anti-affinity terms
 * @param images the size in bytes of each image on the node, keyed by each of its names
 */
public record NodeInfo(
    Node node,
    String name,
    Map<String, String> labels,
    List<PodInfo> pods,
    ResourceAmounts allocatable,
    long maxPods,
    ResourceAmounts requested,
    ResourceAmounts nonZeroRequested,
    List<PodInfo> podsWithAffinity,
    Map<String, Long> images) {

  public static NodeInfo of(Node node, Collection<PodInfo> pods) {
    Map<String, Quantity> allocatable =
        node.getStatus() == null ? null : node.getStatus().getAllocatable();
    Quantity podLimit = allocatable == null ? null : allocatable.get("pods");
    return new NodeInfo(
            node,
            node.getMetadata().getName(),
            LabelSelectors.labels(node),
            List.of(),
            ResourceAmounts.of(allocatable),
            podLimit == null ? 0 : Quantity.getAmountInBytes(podLimit).longValue(),
            ResourceAmounts.NONE,
            ResourceAmounts.NONE,
            List.of(),
            images(node))
        .with(pods);
  }

  /** Returns a copy of this node with the given pods. */
  public NodeInfo with(Collection<PodInfo> newPods) {
    ResourceAmounts sum = ResourceAmounts.NONE;
    ResourceAmounts nonZeroSum = ResourceAmounts.NONE;
    for (PodInfo pod : newPods) {
      sum = sum.plus(pod.requests());
      nonZeroSum = nonZeroSum.plus(pod.nonZeroRequests());
    }
    return new NodeInfo(
        node,
        name,
        labels,
        List.copyOf(newPods),
        allocatable,
        maxPods,
        sum,
        nonZeroSum,
        newPods.stream().filter(PodInfo::hasAffinityTerms).toList(),
        images);
  }

  private static Map<String, Long> images(Node node) {
    if (node.getStatus() == null || node.getStatus().getImages() == null) {
      return Map.of();
    }
    Map<String, Long> out = new HashMap<>();
    for (ContainerImage image : node.getStatus().getImages()) {
      long bytes = image.getSizeBytes() == null ? 0 : image.getSizeBytes();
      image.getNames().forEach(name -> out.put(name, bytes));
    }
    return Map.copyOf(out);
  }

  public List<Taint> taints() {
    return node.getSpec() == null || node.getSpec().getTaints() == null
        ? List.of()
        : node.getSpec().getTaints();
  }

  public boolean unschedulable() {
    return node.getSpec() != null && Boolean.TRUE.equals(node.getSpec().getUnschedulable());
  }
}
