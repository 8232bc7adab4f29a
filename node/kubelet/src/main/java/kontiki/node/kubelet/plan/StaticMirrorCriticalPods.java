package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;

/** Identifies static, mirror and critical pods. */
public final class StaticMirrorCriticalPods {
  /** The annotation that names a pod's source. */
  public static final String SOURCE_ANNOTATION = "kubernetes.io/config.source";

  /** The source of static pods. */
  public static final String FILE_SOURCE = "file";

  /** The annotation that marks a mirror pod. */
  public static final String MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

  /** The priority of {@code system-cluster-critical}, the lowest that counts as critical. */
  private static final int SYSTEM_CRITICAL_PRIORITY = 2_000_000_000;

  private StaticMirrorCriticalPods() {}

  /**
   * Returns whether the pod is a static pod. Any user can set the annotation, but a pod from the
   * API server has a resource version.
   */
  public static boolean isStatic(Pod pod) {
    return FILE_SOURCE.equals(pod.getMetadata().getAnnotations().get(SOURCE_ANNOTATION))
        && !isMirror(pod)
        && pod.getMetadata().getResourceVersion() == null;
  }

  /** Returns whether the pod is the mirror of a static pod. */
  public static boolean isMirror(Pod pod) {
    return pod.getMetadata().getAnnotations().containsKey(MIRROR_ANNOTATION);
  }

  /** Returns whether the pod is critical to the node or the cluster. */
  public static boolean isCritical(Pod pod) {
    return isStatic(pod) || isMirror(pod) || priority(pod) >= SYSTEM_CRITICAL_PRIORITY;
  }

  public static int priority(Pod pod) {
    return Objects.requireNonNullElse(pod.getSpec().getPriority(), 0);
  }
}
