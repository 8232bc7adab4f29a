package kontiki.node.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.kubelet.plan.PodResourceRequests;

/** Distinguishes a Node's device plugin resources from those that an administrator added. Pure. */
public final class DeviceResources {
  /** The Node annotation that lists, with commas, the resources that plugins have registered. */
  public static final String ANNOTATION = "kontiki.io/device-plugin-resources";

  /** The number of all devices of a resource, and of the healthy ones. */
  public record Count(int capacity, int healthy) {
    public static final Count NONE = new Count(0, 0);
  }

  private DeviceResources() {}

  /** Returns a mutable set of the resources in the Node's annotation. */
  public static SortedSet<String> names(Node node) {
    return Stream.of(node.getMetadata().getAnnotations().getOrDefault(ANNOTATION, "").split(","))
        .map(String::strip)
        .filter(PodResourceRequests::isExtended)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns whether a resource belongs to a plugin that currently lists no devices. */
  public static boolean awaitsPlugin(Node node, String resource) {
    return names(node).contains(resource) && !hasCapacity(node, resource);
  }

  private static boolean hasCapacity(Node node, String resource) {
    Quantity capacity =
        node.getStatus() == null ? null : node.getStatus().getCapacity().get(resource);
    return capacity != null && capacity.getNumericalAmount().signum() > 0;
  }
}
