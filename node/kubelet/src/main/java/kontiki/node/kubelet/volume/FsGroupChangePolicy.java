package kontiki.node.kubelet.volume;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Path;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import org.jspecify.annotations.Nullable;

/** Decides when the ownership of a persistent volume is changed to a pod's {@code fsGroup}. */
enum FsGroupChangePolicy {
  ALWAYS,
  /** Only if the volume's root directory does not already belong to the group. */
  ON_ROOT_MISMATCH;

  /** Returns the pod's {@code fsGroupChangePolicy}, or the default if it is unset. */
  static FsGroupChangePolicy of(Pod pod, FsGroupChangePolicy defaultPolicy) {
    String policy = PodSpecDefaults.securityContext(pod.getSpec()).getFsGroupChangePolicy();
    if (policy == null) {
      return defaultPolicy;
    }
    return policy.equals("Always") ? ALWAYS : ON_ROOT_MISMATCH;
  }

  /** Changes the volume's group according to this policy. Does nothing if the group is null. */
  void apply(Path volume, @Nullable Long group) throws IOException {
    if (group != null && (this == ALWAYS || !FileModeAndGroup.isOwnedByGroup(volume, group))) {
      FileModeAndGroup.setGroupRecursively(volume.toRealPath(), group);
    }
  }
}
