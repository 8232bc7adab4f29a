package kontiki.node.setup.maintenance.backup;

import java.util.Optional;
import kontiki.base.text.Units;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/**
 * What restored volumes need on a disk. Pure.
 *
 * @param bytes counts the holes of sparse files, and each hard link
 * @param inodes 0 if the backup has not recorded the number of files
 */
public record VolumeSize(long bytes, long inodes) {
  /** On average, a file wastes half of its last block. */
  private static final long OVERHEAD_BYTES = 2048;

  private static final String SHORTAGE =
      "the data needs %s, but only %s are free, and %s must stay free to avoid disk pressure";

  public static VolumeSize of(VolumeCopy copy) {
    long entries = copy.details().entries();
    return new VolumeSize(
        (long) (copy.details().bytes() + (double) entries * OVERHEAD_BYTES), entries);
  }

  /** A sum that overflows is the maximum. */
  public VolumeSize plus(VolumeSize other) {
    return new VolumeSize((long) ((double) bytes + other.bytes), inodes + other.inodes);
  }

  /** Returns why this does not fit on a disk, or empty if it does. */
  public Optional<String> shortage(VolumeDisk.Free freeBytes, VolumeDisk.Free freeInodes) {
    if (!freeBytes.hasRoomFor(bytes)) {
      return Optional.of(
          SHORTAGE.formatted(
              Units.formatSize(bytes),
              Units.formatSize(freeBytes.available()),
              Units.formatSize(freeBytes.reserved())));
    }
    return freeInodes.hasRoomFor(inodes)
        ? Optional.empty()
        : Optional.of(
            SHORTAGE.formatted(inodes + " inodes", freeInodes.available(), freeInodes.reserved()));
  }
}
