package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.Objects;

/** Identifies static, mirror and critical pods. */
public final class PodOrigin {
  /** The annotation that names a pod's source. */
  public static final String SOURCE = "kubernetes.io/config.source";

  /** The source of static pods. */
  public static final String FILE = "file";

  /** The annotation that marks a mirror pod. */
  public static final String MIRROR = "kubernetes.io/config.mirror";

  /** The priority of {@code system-cluster-critical}, the lowest that counts as critical. */
  private static final int CRITICAL = 2_000_000_000;

  private PodOrigin() {}

  /**
   * Returns whether the pod is a static pod. Any user can set the annotation, but a pod from the
   * API server has a resource version.
   */
  public static boolean isStatic(Pod pod) {
    return FILE.equals(annotations(pod).get(SOURCE))
        && !isMirror(pod)
        && pod.getMetadata().getResourceVersion() == null;
  }

  /** Returns whether the pod is the mirror of a static pod. */
  public static boolean isMirror(Pod pod) {
    return annotations(pod).containsKey(MIRROR);
  }

  /** Returns whether the pod is critical to the node or the cluster. */
  public static boolean isCritical(Pod pod) {
    return isStatic(pod) || isMirror(pod) || priority(pod) >= CRITICAL;
  }

  public static int priority(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getPriority(), 0);
  }

  private static Map<String, String> annotations(Pod pod) {
    return Objects.requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of());
  }
}
