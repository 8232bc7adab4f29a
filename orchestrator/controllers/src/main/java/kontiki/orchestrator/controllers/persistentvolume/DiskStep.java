package kontiki.orchestrator.controllers.persistentvolume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;
import kontiki.orchestrator.client.volume.VolumeMatch;

/** What is to be done next for a volume on the disk of a node. Pure. */
enum DiskStep {
  /** Holds it, so that it never goes before its directory. */
  HOLD,
  /** Has its node fill it from its source. */
  COPY,
  DELETE,
  /** It would be let go, but a clone is still being filled from it. */
  WAIT,
  /** Deletes the directory, unless it is to be retained, and lets the volume go. */
  LET_GO,
  NOTHING;

  /** On each volume: it has, or may have, a directory on its node. */
  static final String HELD = NodeDisk.DRIVER + "/directory";

  /** On a clone until it is filled: the handle of its source. No claim is bound to it so long. */
  static final String COPY_OF = NodeDisk.DRIVER + "/to-be-copied-from";

  /**
   * The next step of a volume.
   *
   * @param all volumes; asked only for one that is about to go
   */
  static DiskStep of(PersistentVolume volume, Supplier<List<PersistentVolume>> all) {
    Optional<String> handle = NodeDisk.handle(volume);
    if (handle.isEmpty()) {
      return NOTHING;
    }
    boolean isHeld = volume.getMetadata().getFinalizers().contains(HELD);
    if (volume.getMetadata().getDeletionTimestamp() != null) {
      // Somebody may have deleted it while a claim has it: then its data stays until that is gone.
      if (!isHeld || VolumeMatch.phase(volume).equals("Bound")) {
        return NOTHING;
      }
      return all.get().stream().map(DiskStep::source).anyMatch(handle.get()::equals)
          ? WAIT
          : LET_GO;
    }
    if (!isHeld) {
      return HOLD;
    }
    if (VolumeMatch.phase(volume).equals("Released")) {
      return isRetained(volume) ? NOTHING : DELETE;
    }
    return source(volume).isEmpty() ? NOTHING : COPY;
  }

  /** The handle of the volume from which it is still to be filled; empty for none. */
  static String source(PersistentVolume volume) {
    String source = Claims.annotation(volume.getMetadata(), COPY_OF);
    return NodeDisk.isHandle(source) ? source : "";
  }

  /** Of a clone that was never finished there is nothing to retain. */
  static boolean isRetained(PersistentVolume volume) {
    return !"Delete".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())
        && source(volume).isEmpty();
  }
}
