package kontiki.node.kubelet.csi;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.client.volume.Attaching;

/**
 * What is kept of a volume beside the place where it is mounted, so that the next kubelet can take
 * it back. The first names are Kubernetes'. Written before anything is done to the volume.
 */
record VolumeData(Map<String, String> entries) {
  static final String DRIVER = "driverName";
  static final String HANDLE = "volumeHandle";
  static final String ATTACHMENT = "attachmentID";

  /** The claim of a persistent volume; of an ephemeral one there is none. */
  static final String CLAIM = "claimName";

  /** What the pod calls it. */
  static final String VOLUME = "volumeName";

  /** The start of the machine in which the driver said that it was done. */
  private static final String DONE = "doneInBoot";

  /** Whether the driver has mounted something there: some do not. */
  private static final String MOUNTED = "mounted";

  /** The driver wants to be asked again and again. */
  static final String REPUBLISH = "republish";

  /** How large the volume was when its file system was last fitted to it. */
  static final String CAPACITY = "capacity";

  private static final String FILE = "vol_data.json";

  VolumeData {
    entries = Map.copyOf(entries);
  }

  /** What is kept in a directory; empty where nothing was begun. */
  static Optional<VolumeData> read(Path directory) throws IOException {
    Map<?, ?> all;
    try {
      all = Json.read(Files.readAllBytes(directory.resolve(FILE)), Map.class);
    } catch (NoSuchFileException none) {
      // Not asked before: another pod's may go at any moment.
      return Optional.empty();
    }
    return Optional.of(
        new VolumeData(
            all.entrySet().stream()
                .collect(
                    Collectors.toMap(
                        each -> String.valueOf(each.getKey()),
                        each -> String.valueOf(each.getValue())))));
  }

  void write(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path fresh = directory.resolve(FILE + ".new");
    try (FileChannel file = FileChannel.open(fresh, CREATE, TRUNCATE_EXISTING, WRITE)) {
      ByteBuffer text = ByteBuffer.wrap(Json.write(new TreeMap<>(entries)));
      while (text.hasRemaining()) {
        file.write(text);
      }
      // Else a machine without power may keep the name alone.
      file.force(true);
    }
    Files.move(fresh, directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Forgets the volume, and removes the directory, in which nothing else may be. */
  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(directory.resolve(FILE + ".new"));
    Files.deleteIfExists(directory.resolve(FILE));
    Files.deleteIfExists(directory);
  }

  /** An entry; empty where it is absent. */
  String get(String name) {
    return entries.getOrDefault(name, "");
  }

  VolumeData with(String name, String value) {
    Map<String, String> changed = new TreeMap<>(entries);
    changed.put(name, value);
    return new VolumeData(changed);
  }

  VolumeData done(String boot, boolean mounted) {
    return with(DONE, boot).with(MOUNTED, Boolean.toString(mounted));
  }

  /**
   * Whether the driver has done its part, and it still holds.
   *
   * @param mounted whether something is mounted there now
   */
  boolean isDone(String boot, boolean mounted) {
    return get(DONE).equals(boot) && (mounted || get(MOUNTED).equals("false"));
  }

  /** Whether both are about the same volume. */
  boolean isSameVolume(VolumeData other) {
    return volume().equals(other.volume());
  }

  /** The name of the volume in the status of nodes. */
  String volume() {
    return Attaching.volume(get(DRIVER), get(HANDLE));
  }
}
