package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;

/**
 * A copy of a moving volume that no pod can mount, beside the volumes. Its name is all that a node
 * stores about the move, so one rename changes its state, even on a full disk.
 *
 * @param disks the directory of the node's volumes
 * @param moveId the ID of the {@link VolumeMove} that has made it
 */
public record MoveDirectory(Path disks, Kind kind, String moveId, String handle) {
  private static final String PREFIX = ".move-";
  private static final String LEFT_PREFIX = ".moved-";
  private static final Pattern NAME = Pattern.compile("\\.move-([a-z]+)-([0-9a-f]+)-(.+)");

  /** What the directory has. */
  public enum Kind {
    /** On the new node, a copy that is not complete. */
    INCOMING,
    /** On the new node, all of the closed volume's data, synced to disk. */
    COMPLETE,
    /** On the old node, the volume itself. */
    CLOSED,
    /** Files that only have to be deleted. */
    DISCARDED;

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Lists those of all volumes. */
  public static List<MoveDirectory> list(Path disks) throws IOException {
    List<MoveDirectory> found = new ArrayList<>();
    for (Path each : DirectoryListing.of(disks, PREFIX + "*")) {
      Matcher name = NAME.matcher(String.valueOf(each.getFileName()));
      if (name.matches() && NodeDisk.isHandle(name.group(3))) {
        Stream.of(Kind.values())
            .filter(kind -> kind.word().equals(name.group(1)))
            .forEach(
                kind -> found.add(new MoveDirectory(disks, kind, name.group(2), name.group(3))));
      }
    }
    return found;
  }

  /** Returns the file that says that a volume has moved from this node to another. */
  public static Path leftMarker(Path volume) {
    return volume.resolveSibling(LEFT_PREFIX + volume.getFileName());
  }

  /** Returns the handles of the volumes that have a {@link #leftMarker}. */
  public static List<String> listLeft(Path disks) throws IOException {
    return DirectoryListing.of(disks, LEFT_PREFIX + "*").stream()
        .map(marker -> String.valueOf(marker.getFileName()).substring(LEFT_PREFIX.length()))
        .filter(NodeDisk::isHandle)
        .toList();
  }

  /** Returns whether a volume's directory is missing because a move has taken it. */
  public static boolean isTaken(Path volume) throws IOException {
    // The marker is written before the closed directory goes away, so it is checked second.
    return list(volume.resolveSibling("")).stream()
            .anyMatch(each -> each.kind == Kind.CLOSED && each.volume().equals(volume))
        || Files.exists(leftMarker(volume));
  }

  public Path path() {
    return disks.resolve(PREFIX + kind.word() + "-" + moveId + "-" + handle);
  }

  /** Returns the directory that pods mount. */
  public Path volume() {
    return disks.resolve(handle);
  }

  public MoveDirectory as(Kind other) {
    return new MoveDirectory(disks, other, moveId, handle);
  }

  /**
   * Returns a handle for this copy alone. Under it, the old copy is kept and the new one gets its
   * quota project, so that neither is mistaken for another copy of the volume.
   */
  public String ownHandle() {
    String name = String.valueOf(path().getFileName());
    return "pvc-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }
}
