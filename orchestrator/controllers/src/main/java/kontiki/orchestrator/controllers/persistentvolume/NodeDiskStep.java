package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeMove;

/** The next action for a node-local PV. Pure. */
enum NodeDiskStep {
  /** Add the finalizer, so that the PV is never removed before its directory. */
  ADD_FINALIZER,
  /** Ask the node to copy the clone's data from its source. */
  COPY,
  /** Ask the node to move a deleted volume's data to this PV. */
  RESTORE,
  DELETE,
  /** Delay deletion, because the PV is moving, or a clone is still being copied from it. */
  WAIT,
  /** Delete the directory unless it is retained, then remove the finalizer. */
  REMOVE_FINALIZER,
  NOTHING;

  /** The finalizer on every PV that has, or may have, a directory on its node. */
  static final String FINALIZER = NodeDisk.DRIVER + "/directory";

  /**
   * Returns the next step for a PV.
   *
   * @param all supplies all PVs; called only if this PV is about to be removed
   */
  static NodeDiskStep of(PersistentVolume volume, Supplier<List<PersistentVolume>> all) {
    Optional<String> handle = NodeDisk.handle(volume);
    if (handle.isEmpty()) {
      return NOTHING;
    }
    boolean hasFinalizer = volume.getMetadata().getFinalizers().contains(FINALIZER);
    if (volume.isMarkedForDeletion()) {
      // If the PV was deleted while bound, keep its data until the PVC is gone.
      if (!hasFinalizer || VolumeMatch.phase(volume).equals("Bound")) {
        return NOTHING;
      }
      return VolumeMove.of(volume).filter(move -> !move.phase().isDecided()).isPresent()
              || all.get().stream().map(NodeDiskStep::source).anyMatch(handle.get()::equals)
          ? WAIT
          : REMOVE_FINALIZER;
    }
    if (!hasFinalizer) {
      return ADD_FINALIZER;
    }
    if (VolumeMatch.phase(volume).equals("Released")) {
      return isRetained(volume) ? NOTHING : DELETE;
    }
    if (!restoreSource(volume).isEmpty()) {
      return RESTORE;
    }
    return source(volume).isEmpty() ? NOTHING : COPY;
  }

  /** Returns the handle of the deleted volume still to be restored, or an empty string. */
  static String restoreSource(PersistentVolume volume) {
    String source = Claims.annotation(volume.getMetadata(), NodeDisk.RESTORE_OF);
    return NodeDisk.isHandle(source) ? source : "";
  }

  /** Returns the handle of the volume still to be copied to this clone, or an empty string. */
  static String source(PersistentVolume volume) {
    String source = Claims.annotation(volume.getMetadata(), NodeDisk.COPY_OF);
    return NodeDisk.isHandle(source) ? source : "";
  }

  /** Returns whether the directory outlives the PV. An incomplete clone is never retained. */
  static boolean isRetained(PersistentVolume volume) {
    return !"Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())
        && source(volume).isEmpty();
  }
}
