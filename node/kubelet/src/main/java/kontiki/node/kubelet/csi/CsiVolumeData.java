package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.volume.VolumeAttachments;

/**
 * The metadata stored next to a volume's mount point, so that a restarted kubelet can unmount it.
 * The first keys match those of Kubernetes. Written before any operation on the volume.
 */
record CsiVolumeData(Map<String, String> entries) {
  static final String DRIVER = "driverName";
  static final String HANDLE = "volumeHandle";
  static final String ATTACHMENT = "attachmentID";

  /** The PVC name; empty for an ephemeral volume. */
  static final String CLAIM = "claimName";

  /** The volume's name in the pod spec. */
  static final String VOLUME = "volumeName";

  /** The boot ID at the time that the driver call succeeded. */
  private static final String DONE_BOOT_ID = "doneInBoot";

  /** Whether the driver created a mount at the target path; some drivers do not. */
  private static final String MOUNTED = "mounted";

  /** Whether the driver requires periodic republishing. */
  static final String REPUBLISH = "republish";

  /** The volume's capacity when its file system was last expanded. */
  static final String CAPACITY = "capacity";

  /** The mount option {@code context}, possibly empty. Absent if the mount does not support it. */
  static final String SELINUX_LABEL = "seLinuxMountContext";

  private static final String FILE = "vol_data.json";

  CsiVolumeData {
    entries = Map.copyOf(entries);
  }

  /** Reads the metadata in a directory, or returns empty if there is none. */
  static Optional<CsiVolumeData> read(Path directory) throws IOException {
    Map<?, ?> all;
    try {
      all = Json.read(Files.readAllBytes(directory.resolve(FILE)), Map.class);
    } catch (NoSuchFileException missing) {
      // No prior existence check: another pod's file can be deleted at any time.
      return Optional.empty();
    }
    Map<String, String> entries = new TreeMap<>();
    all.forEach((key, value) -> entries.put(String.valueOf(key), String.valueOf(value)));
    return Optional.of(new CsiVolumeData(entries));
  }

  void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    DurableFiles.write(directory.resolve(FILE), Json.write(new TreeMap<>(entries)));
  }

  /** Deletes the metadata and its directory, which must contain nothing else. */
  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(DurableFiles.temporary(directory.resolve(FILE)));
    // The temporary file of release 0.1.0.
    Files.deleteIfExists(directory.resolve(FILE + ".new"));
    Files.deleteIfExists(directory.resolve(FILE));
    Files.deleteIfExists(directory);
  }

  /** Returns the value of an entry, or an empty string if it is absent. */
  String get(String name) {
    return entries.getOrDefault(name, "");
  }

  boolean has(String name) {
    return entries.containsKey(name);
  }

  CsiVolumeData with(String name, String value) {
    Map<String, String> changed = new TreeMap<>(entries);
    changed.put(name, value);
    return new CsiVolumeData(changed);
  }

  CsiVolumeData markedDone(String bootId, boolean mounted) {
    return with(DONE_BOOT_ID, bootId).with(MOUNTED, Boolean.toString(mounted));
  }

  /**
   * Returns whether the driver call succeeded and its result is still in place.
   *
   * @param mounted whether the target path is currently a mount point
   */
  boolean isDone(String bootId, boolean mounted) {
    return get(DONE_BOOT_ID).equals(bootId) && (mounted || get(MOUNTED).equals("false"));
  }

  /** Returns the name that identifies the volume in the node status. */
  String uniqueName() {
    return VolumeAttachments.uniqueVolumeName(get(DRIVER), get(HANDLE));
  }
}
