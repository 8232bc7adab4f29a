package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** When a volume that outlives pods is given to a pod's {@code fsGroup}. */
enum GroupPolicy {
  ALWAYS,
  /** Unless its top directory is the group's already. */
  ON_ROOT_MISMATCH;

  /** The pod's {@code fsGroupChangePolicy}. */
  static GroupPolicy of(Pod pod, GroupPolicy byDefault) {
    PodSecurityContext context = pod.getSpec().getSecurityContext();
    if (context == null || context.getFsGroupChangePolicy() == null) {
      return byDefault;
    }
    return context.getFsGroupChangePolicy().equals("Always") ? ALWAYS : ON_ROOT_MISMATCH;
  }

  /** Gives it; to nobody where the pod has no group. */
  void give(Path volume, @Nullable Long group) throws IOException {
    if (group != null && (this == ALWAYS || !Ownership.isOf(volume, group))) {
      Ownership.giveTreeToGroup(volume.toRealPath(), group);
    }
  }
}
