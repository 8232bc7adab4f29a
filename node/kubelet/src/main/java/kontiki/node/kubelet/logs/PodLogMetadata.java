package kontiki.node.kubelet.logs;

import java.util.List;
import java.util.Map;

/**
 * What the node records about a pod with its logs. It is kept after the pod is deleted.
 *
 * @param namespaceUid the UID of the pod's namespace; empty while it is unknown
 * @param labels the pod's most recent labels
 * @param owners the pod's controller, then that controller's controller; empty for a bare pod
 */
public record PodLogMetadata(
    String namespace,
    String namespaceUid,
    String name,
    String uid,
    Map<String, String> labels,
    List<Owner> owners) {

  /** A controller of a pod, such as a Deployment. */
  public record Owner(String kind, String name) {}

  public PodLogMetadata {
    labels = Map.copyOf(labels);
    owners = List.copyOf(owners);
  }

  /** Returns the last of the owners, or the pod itself if it has none. */
  public Owner topOwner() {
    return owners.isEmpty() ? new Owner("Pod", name) : owners.getLast();
  }
}
