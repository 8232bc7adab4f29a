package kontiki.node.kubelet.volume;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.files.MountTable;
import kontiki.node.kubelet.files.RawFileNameBytes;
import kontiki.node.kubelet.files.SystemCall;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.VolumeLocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the volumes out of the kubelet's root directory, at each start of the kubelet.
 *
 * <p>No file is copied: the directory is renamed, or its link or mount is repeated at the new path.
 * So the mounts of running pods, SELinux labels and quota projects stay valid. Each step is chosen
 * from the state of the file system alone, so the next start continues after a crash. An instance
 * is used once, by one thread.
 */
public final class VolumeMigration {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMigration.class);
  private static final String MOUNTS_BELOW = "other file systems are mounted among them";
  private static final int AT_FDCWD = -100;

  /** OPEN_TREE_CLONE and OPEN_TREE_CLOEXEC. */
  private static final int CLONE_MOUNT = 1 | 02000000;

  private final VolumeLocation location;
  private final Path inside;
  private final Path outside;
  private final Mounter mounts;
  private final Path fstab;
  private final List<String> problems = new ArrayList<>();
  private boolean mustStayInside;

  /** One change that is atomic, or is safe to repeat. */
  record Step(String name, IoAction action) {}

  public VolumeMigration(VolumeLocation location, Mounter mounts) {
    this(location, mounts, Path.of("/etc/fstab"));
  }

  VolumeMigration(VolumeLocation location, Mounter mounts, Path fstab) {
    this.fstab = fstab;
    this.location = location;
    this.inside = location.inside();
    this.outside = location.outside();
    this.mounts = mounts;
  }

  /**
   * Moves the volumes, or creates their directory. The root directory must exist.
   *
   * @return what the administrator has to change so that emptying the root directory loses nothing
   * @throws IOException if the volumes' disk is not mounted, or both locations have volumes
   */
  public List<String> run() throws IOException {
    for (Optional<Step> step = next(); step.isPresent(); step = next()) {
      LOG.info("event=volume-directory-step step={} path={}", step.get().name(), outside);
      step.get().action().run();
      DurableFiles.sync(location.rootDir());
      DurableFiles.sync(parent());
    }
    if (!mustStayInside && outside.toRealPath().startsWith(location.rootDir().toRealPath())) {
      stayInside(inside + " is a link to a directory in there");
    }
    return List.copyOf(problems);
  }

  /** Returns the next step, or empty if there is nothing more to do. */
  Optional<Step> next() throws IOException {
    if (mustStayInside) {
      return Optional.empty();
    }
    if (Files.isSymbolicLink(inside)) {
      return nextForLink();
    }
    if (mounts.isMounted(inside)) {
      return nextForMount();
    }
    requireOutsideAvailable();
    if (Files.exists(location.mountMarker())) {
      return nextForFormerMountPoint();
    }
    if (Files.notExists(inside)) {
      // A new directory starts inside too, so that it gets the same disk and SELinux label.
      return Files.exists(outside)
          ? step("link", () -> Files.createSymbolicLink(inside, linkTarget()))
          : step("create", () -> Files.createDirectory(inside));
    }
    if (isInsideInFstab()) {
      throw new IOException(
          "the disk with this node's volumes is not mounted: mount it on %s, or remove it from %s"
              .formatted(inside, fstab));
    }
    if (Files.notExists(outside)) {
      return step("rename", this::rename);
    }
    if (DirectoryListing.of(inside).isEmpty()) {
      return step("remove-empty", () -> Files.delete(inside));
    }
    return nextForUnusedOutside();
  }

  /** The link is either the one that this class leaves, or an administrator's link to a disk. */
  private Optional<Step> nextForLink() throws IOException {
    if (!Files.isDirectory(inside)) {
      if (!Files.readSymbolicLink(inside).equals(linkTarget())) {
        throw missingTarget(inside);
      }
      return step("remove-link", () -> Files.delete(inside));
    }
    if (location.isSameDirectory()) {
      requireOutsideAvailable();
      return nextForMode();
    }
    return Files.exists(outside, LinkOption.NOFOLLOW_LINKS)
        ? nextForUnusedOutside()
        : step("repeat-link", () -> Files.createSymbolicLink(outside, inside.toRealPath()));
  }

  /** While fstab has the old path, each boot mounts the disk there, and these steps run again. */
  private Optional<Step> nextForMount() throws IOException {
    if (hasMountsBelow()) {
      return step("stay", () -> stayInside(MOUNTS_BELOW));
    }
    if (location.isSameDirectory() && mounts.isMounted(outside)) {
      return Files.exists(location.mountMarker())
          ? step("unmount", this::unmountInside)
          : step("mark-mount", this::markMount);
    }
    if (Files.isSymbolicLink(outside)
        || mounts.isMounted(outside)
        || VolumeLocation.hasEntries(outside)) {
      throw conflict();
    }
    return Files.exists(location.mountMarker())
        ? step("mount", () -> mounts.bind(inside, Files.createDirectories(outside)))
        : step("mark-mount", this::markMount);
  }

  /** The old mount point stays an empty directory: systemd refuses to mount on a link. */
  private Optional<Step> nextForFormerMountPoint() throws IOException {
    if (Files.notExists(inside)) {
      return step("create-mount-point", () -> Files.createDirectory(inside));
    }
    if (VolumeLocation.hasEntries(inside)) {
      // The mount was hiding these files. An earlier release would take them for the volumes.
      Path aside = inside.resolveSibling("disks.hidden-" + UUID.randomUUID());
      return step("set-aside", () -> Files.move(inside, aside, StandardCopyOption.ATOMIC_MOVE));
    }
    return nextForMode();
  }

  /** The volumes are inside, and something is in the way at the new path. */
  private Optional<Step> nextForUnusedOutside() throws IOException {
    if (VolumeLocation.hasEntries(outside)) {
      throw conflict();
    }
    if (Files.isSymbolicLink(outside) || mounts.isMounted(outside)) {
      return step("stay", () -> stayInside(outside + " is on another disk"));
    }
    return step("remove-unused", () -> Files.delete(outside));
  }

  /** Any user can write to a volume, so only its parent keeps the host's other users out. */
  private Optional<Step> nextForMode() throws IOException {
    return Files.isSymbolicLink(outside) || isPrivate(outside)
        ? Optional.empty()
        : step("restrict", () -> makePrivate(outside));
  }

  private void rename() throws IOException {
    if (hasMountsBelow()) {
      stayInside(MOUNTS_BELOW);
      return;
    }
    makePrivate(inside);
    try {
      Files.move(inside, outside, StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException acrossMounts) {
      renameInCopyOfParentMount();
    }
  }

  /**
   * The kubelet may have mounted its root directory on itself, and Linux renames nothing from one
   * mount to another. A copy of the parent's mount has no other mounts in it. It is attached
   * nowhere, and disappears with its descriptor.
   */
  private void renameInCopyOfParentMount() throws IOException {
    int descriptor;
    try {
      descriptor = SystemCall.OPEN_TREE.call(AT_FDCWD, parent().toString(), CLONE_MOUNT);
    } catch (IOException unsupported) {
      stayInside("that directory is a mount point (" + unsupported.getMessage() + ")");
      return;
    }
    try {
      Path copy = Path.of("/proc/self/fd/" + descriptor);
      Path source = copy.resolve(parent().relativize(inside));
      if (Files.exists(source) && Files.isSameFile(source, inside)) {
        Files.move(source, copy.resolve(outside.getFileName()), StandardCopyOption.ATOMIC_MOVE);
      } else {
        stayInside("that directory is a file system of its own");
      }
    } catch (AtomicMoveNotSupportedException acrossFileSystems) {
      stayInside("that directory is on another file system, or in another quota project");
    } finally {
      SystemCall.CLOSE.call(descriptor);
    }
  }

  /** The link is relative, so that it still resolves after the data directory is moved. */
  private Path linkTarget() throws IOException {
    Path target = parent().toRealPath().resolve(outside.getFileName());
    return location.rootDir().toRealPath().relativize(target);
  }

  private void markMount() throws IOException {
    makePrivate(inside);
    String note = "The kubelet does not start unless a disk is mounted on " + outside + ".\n";
    DurableFiles.write(location.mountMarker(), note.getBytes(StandardCharsets.UTF_8));
  }

  private void unmountInside() throws IOException {
    mounts.unmountBelow(inside);
    problems.add(
        ("the volumes' disk was mounted on %s, and the kubelet has moved it to %s: change the path"
                + " in /etc/fstab too, because emptying %s after a boot would delete the volumes")
            .formatted(inside, outside, location.rootDir()));
  }

  private void stayInside(String reason) {
    mustStayInside = true;
    problems.add(
        ("emptying %s would delete the volumes in %s. They cannot be renamed, because %s: stop the"
                + " node's pods and its kubelet, and move their directory to %s")
            .formatted(location.rootDir(), inside, reason, outside));
  }

  private void requireOutsideAvailable() throws IOException {
    if (Files.isSymbolicLink(outside) && !Files.isDirectory(outside)) {
      throw missingTarget(outside);
    }
    if (Files.exists(location.mountMarker()) && !mounts.isMounted(outside)) {
      throw new IOException(
          ("the disk with this node's volumes is not mounted: mount it on %s. If the volumes no"
                  + " longer have a disk of their own, delete %s")
              .formatted(outside, location.mountMarker()));
    }
  }

  private static IOException missingTarget(Path link) throws IOException {
    return new IOException(
        ("this node's volumes are missing: %s is a link to %s, which is not a directory. Mount its"
                + " disk, or create the directory to start without the volumes")
            .formatted(link, Files.readSymbolicLink(link)));
  }

  private IOException conflict() {
    return new IOException(
        "both %s and %s are in use for volumes: move the volumes into the second, and remove the first"
            .formatted(inside, outside));
  }

  /** Other mount points are not accessed, because they may belong to an unresponsive server. */
  private boolean isInsideInFstab() throws IOException {
    if (Files.notExists(fstab)) {
      return false;
    }
    String table = new String(Files.readAllBytes(fstab), StandardCharsets.UTF_8);
    for (String line : table.lines().toList()) {
      String[] fields = line.strip().split("\\s+", -1);
      if (fields.length > 1 && !fields[0].startsWith("#") && fields[1].matches(".*/disks/*")) {
        // Unlike Path, File accepts a name that the locale cannot encode.
        File point = new File(fields[1].replace("\\040", " "));
        if (point.exists() && Files.isSameFile(point.toPath(), inside)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean hasMountsBelow() throws IOException {
    RawFileNameBytes directory = RawFileNameBytes.of(inside.toRealPath());
    return MountTable.read(MountTable.SELF_MOUNTINFO).stream()
        .map(MountTable.Entry::point)
        .anyMatch(point -> point.isIn(directory) && !point.equals(directory));
  }

  private Path parent() {
    return outside.resolveSibling("");
  }

  private static boolean isPrivate(Path directory) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory))
        .endsWith("------");
  }

  private static void makePrivate(Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
  }

  private static Optional<Step> step(String name, IoAction action) {
    return Optional.of(new Step(name, action));
  }
}
