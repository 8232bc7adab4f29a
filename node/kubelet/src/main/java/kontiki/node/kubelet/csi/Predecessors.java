package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps a replacement pod off a volume that a force-deleted pod still uses. Such a pod is gone from
 * the API server while its processes are still in their grace period. A single-node volume is not
 * mounted for another pod until they exit; otherwise two databases could write to the same files. A
 * ReadWriteOncePod volume is never mounted for a second pod. Thread-safe.
 */
record Predecessors(String node, Layout layout, StorageObjects objects, Patience patience) {
  /**
   * Waits until no conflicting pod uses the volume.
   *
   * @param uid the UID of the pod that needs the volume
   * @throws IOException on timeout; the message names the pod that still uses the volume
   */
  void await(Source volume, String uid) throws IOException {
    if (!volume.isForOneNode()) {
      return;
    }
    List<Layout.Taken> left = new ArrayList<>();
    for (Layout.Taken taken : layout.taken()) {
      if (!taken.uid().equals(uid) && has(taken, volume)) {
        left.add(taken);
      }
    }
    if (left.isEmpty()) {
      return;
    }
    Set<String> known = objects.pods(node);
    if (!volume.isForOnePod()) {
      left.removeIf(taken -> known.contains(taken.uid()));
    }
    var _ =
        patience
            .await(() -> {
              for (Layout.Taken taken : left) {
                if (has(taken, volume)) {
                  return Optional.empty();
                }
              }
              return Optional.of(left);
            })
            .orElseThrow(() ->
                new IOException(
                    (known.contains(left.getFirst().uid())
                            ? "volume uses the ReadWriteOncePod access mode and is already in use"
                                + " by another pod: uid "
                            : "volume is still in use by a force-deleted pod that has not"
                                  + " terminated yet: uid ")
                        + left.getFirst().uid()));
  }

  private boolean has(Layout.Taken taken, Source volume) throws IOException {
    return VolumeData.read(layout.of(taken).data())
        .filter(data -> data.volume().equals(volume.unique()))
        .isPresent();
  }
}
