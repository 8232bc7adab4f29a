package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.base.time.Poller;

/**
 * Keeps a replacement pod off a volume that a force-deleted pod still uses. Such a pod is gone from
 * the API server while its processes are still in their grace period. A single-node volume is not
 * mounted for another pod until they exit; otherwise two databases could write to the same files. A
 * ReadWriteOncePod volume is never mounted for a second pod. Thread-safe.
 */
record ExclusiveVolumeGuard(
    String node, CsiDirectoryLayout layout, CsiApiClient objects, Supplier<Poller> poller) {
  /**
   * Waits until no conflicting pod uses the volume.
   *
   * @param uid the UID of the pod that needs the volume
   * @throws IOException on timeout; the message names the pod that still uses the volume
   */
  void await(CsiVolumeSpec volume, String uid) throws IOException {
    if (!volume.isSingleNode()) {
      return;
    }
    List<CsiDirectoryLayout.PodVolume> holders = new ArrayList<>();
    for (CsiDirectoryLayout.PodVolume podVolume : layout.podVolumes()) {
      if (!podVolume.uid().equals(uid) && layout.uses(podVolume, volume.uniqueName())) {
        holders.add(podVolume);
      }
    }
    if (holders.isEmpty()) {
      return;
    }
    Set<String> apiPodUids = objects.podUids(node);
    if (!volume.isSinglePod()) {
      holders.removeIf(podVolume -> apiPodUids.contains(podVolume.uid()));
    }
    Optional<Boolean> released =
        poller
            .get()
            .find(() -> {
              for (CsiDirectoryLayout.PodVolume podVolume : holders) {
                if (layout.uses(podVolume, volume.uniqueName())) {
                  return Optional.empty();
                }
              }
              return Optional.of(true);
            });
    if (released.isEmpty()) {
      String holder = holders.getFirst().uid();
      String reason =
          apiPodUids.contains(holder)
              ? "volume uses the ReadWriteOncePod access mode and is already in use by another pod"
              : "volume is still in use by a force-deleted pod that has not terminated yet";
      throw new IOException(reason + ": uid " + holder);
    }
  }
}
