package kontiki.node.setup.host.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import kontiki.base.files.DurableFiles;
import kontiki.base.process.CommandRunner;
import kontiki.base.process.Distribution;
import kontiki.base.text.Units;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.DiskUsage;
import kontiki.node.kubelet.files.FilesystemSpace;
import kontiki.node.kubelet.runtime.VolumeLocation;
import kontiki.node.kubelet.volume.ProjectQuotas;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;
import kontiki.node.setup.spec.ProgramName;

/**
 * Puts the volumes of a host's nodes on a data disk. The setting is a link in the data directory,
 * and each node's {@code volumes} becomes a link to its own directory below that.
 *
 * <p>Existing volumes are copied under a temporary name, and the old ones are deleted last. Each
 * step follows from the state of the disks, and every start of the cluster calls {@link #apply}
 * before a kubelet runs. So after a crash, the next start completes the change.
 */
public record VolumeDirectory(ClusterDataDirLayout layout) {
  private static final Duration COPY_TIMEOUT = Duration.ofDays(7);

  /** A copy must leave this share of the disk free, below which kept data is deleted. */
  private static final int RESERVED_PERCENT = 10;

  private Path setting() {
    return layout.root().resolve("volume-dir");
  }

  /** Returns whether the volumes are to be in this directory already. */
  public boolean isSetTo(Path directory) throws IOException {
    return Files.isSymbolicLink(setting())
        && directory.equals(Files.readSymbolicLink(setting()).getParent());
  }

  /**
   * Chooses the directory, and takes the volumes there. If they cannot go there, it changes
   * nothing.
   *
   * @param cluster its nodes must be stopped
   */
  public void set(Path directory, ClusterSpec cluster, Consumer<String> progress)
      throws IOException {
    boolean isUnfinished = false;
    for (LocalNode node : cluster.localNodes()) {
      isUnfinished |= Files.isSymbolicLink(link(node.name()).resolveSibling("volumes.next"));
    }
    // A copy that has failed must not keep the user from choosing another disk.
    if (isUnfinished || isSetTo(directory)) {
      apply(cluster, progress);
    }
    if (isSetTo(directory)) {
      return;
    }
    long bytes = 0;
    for (LocalNode node : cluster.localNodes()) {
      requireMovable(node.name());
      bytes +=
          Files.exists(link(node.name()))
              ? DiskUsage.of(link(node.name()).toRealPath()).bytes()
              : 0;
    }
    FilesystemSpace space = FilesystemSpace.of(directory);
    long room = space.availableBytes() - space.capacityBytes() / 100 * RESERVED_PERCENT;
    if (bytes > room) {
      throw new IOException(
          "the volumes stay where they are, because they hold %s, and %s has room for %s"
              .formatted(Units.formatSize(bytes), directory, Units.formatSize(Math.max(0, room))));
    }
    // Other clusters may use the same disk.
    Path base = createPrivate(directory.resolve("kontiki-" + cluster.id()));
    DurableFiles.sync(directory);
    Path next = setting().resolveSibling("volume-dir.next");
    Files.deleteIfExists(next);
    rename(Files.createSymbolicLink(next, base), setting());
    apply(cluster, progress);
  }

  /** Gives each node that lacks it its directory on the disk. Does nothing without the setting. */
  public void apply(ClusterSpec cluster, Consumer<String> progress) throws IOException {
    if (!Files.isSymbolicLink(setting())) {
      return;
    }
    Path base = Files.readSymbolicLink(setting());
    for (LocalNode node : cluster.localNodes()) {
      Path link = link(node.name());
      Path target = base.resolve(node.name());
      if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target)) {
        if (!Files.isDirectory(base)) {
          throw new IOException(base + " is missing: mount the disk of the volumes");
        }
        if (Files.exists(link)) {
          deleteOld(link.resolveSibling("volumes.old"));
        }
        relocate(node.name(), target, progress);
      }
      deleteOld(link.resolveSibling("volumes.old"));
    }
  }

  private Path link(String node) {
    return new VolumeLocation(layout.kubeletDirectory(node)).outside();
  }

  private void requireMovable(String node) throws IOException {
    var location = new VolumeLocation(layout.kubeletDirectory(node));
    Path link = location.outside();
    String obstacle = "";
    if (!location.current().equals(link)) {
      obstacle =
          "they are still in the kubelet's directory: start the cluster once without this flag";
    } else if (Files.exists(location.mountMarker()) || !HostMounts.below(link).isEmpty()) {
      obstacle = "a disk is mounted on " + link + ": replace that disk instead";
    } else if (Files.isSymbolicLink(link) && !Files.isDirectory(link)) {
      obstacle = Files.readSymbolicLink(link) + " is missing: mount its disk";
    } else if (!HostMounts.below(layout.kubeletDirectory(node).resolve("pods")).isEmpty()) {
      obstacle =
          "pods may still use them: run '%s down --keep-data' first".formatted(ProgramName.NAME);
    } else if (VolumeLocation.hasEntries(link)
        && !CommandRunner.tryRun("", List.of("sh", "-c", "command -v rsync")).isSuccess()) {
      obstacle = "rsync is missing: " + Distribution.local().installAdvice("rsync");
    }
    if (!obstacle.isEmpty()) {
      throw new IOException(
          "the volumes of %s stay where they are, because %s".formatted(node, obstacle));
    }
  }

  /** The link {@code volumes.next} says that the target, once it exists, is the complete copy. */
  private void relocate(String node, Path target, Consumer<String> progress) throws IOException {
    Path link = link(node);
    Path next = link.resolveSibling("volumes.next");
    Files.createDirectories(layout.node(node));
    if (!Files.isSymbolicLink(next) || Files.notExists(target)) {
      requireMovable(node);
      if (VolumeLocation.hasEntries(target) && VolumeLocation.hasEntries(link)) {
        throw new IOException(
            "both %s and %s have volumes: move the outdated ones away".formatted(link, target));
      }
      Path partial = target.resolveSibling(node + ".partial");
      // What an interrupted copy has left may not have reached the disk.
      DirectoryTrees.delete(partial);
      if (!VolumeLocation.hasEntries(target)) {
        Files.deleteIfExists(target);
        copy(link, createPrivate(partial), progress);
      }
      Files.deleteIfExists(next);
      Files.createSymbolicLink(next, target);
      DurableFiles.sync(layout.node(node));
      if (Files.exists(partial)) {
        rename(partial, target);
      }
    }
    if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
      rename(link, link.resolveSibling("volumes.old"));
    }
    rename(next, link);
    progress.accept("the volumes of %s are in %s".formatted(node, target));
  }

  private static void copy(Path from, Path to, Consumer<String> progress) throws IOException {
    if (!VolumeLocation.hasEntries(from)) {
      return;
    }
    List<Path> volumes = DirectoryListing.of(from, "pvc-*");
    for (Path volume : volumes) {
      // Files join the quota project of their directory only when they are created.
      String handle = String.valueOf(volume.getFileName());
      Path copy = Files.createDirectory(to.resolve(handle));
      ProjectQuotas.assignProject(copy, ProjectQuotas.projectHandle(volume, handle));
      progress.accept(
          "copying volume %d of %d".formatted(volumes.indexOf(volume) + 1, volumes.size()));
      rsync(volume, copy);
    }
    rsync(from, to);
    run("sync", "-f", to.toString());
  }

  private static void rsync(Path from, Path to) throws IOException {
    run(
        "rsync",
        "--archive",
        "--hard-links",
        "--acls",
        "--xattrs",
        "--sparse",
        "--numeric-ids",
        from + "/",
        to + "/");
  }

  private static void run(String... command) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(new ProcessBuilder(command), "", COPY_TIMEOUT);
    if (!result.isSuccess()) {
      throw new IOException(
          "cannot copy the volumes, which are unchanged: %s. Remove the cause, and start again"
              .formatted(result.firstError()));
    }
  }

  private static void deleteOld(Path old) throws IOException {
    if (Files.isSymbolicLink(old)) {
      // An administrator may have linked the top of a disk that has other files too.
      for (Path entry : DirectoryListing.of(old, "{pvc-,.gone-,.replaced-,.move-}*")) {
        DirectoryTrees.delete(old.toRealPath().resolve(entry.getFileName()));
      }
    }
    DirectoryTrees.delete(old);
  }

  /** Deletes a node's volumes on the data disk, if it has any there. */
  public void delete(String node) throws IOException {
    if (Files.isSymbolicLink(setting())) {
      DirectoryTrees.delete(Files.readSymbolicLink(setting()).resolve(node));
    }
  }

  /** Deletes all that the cluster has on the data disk. */
  public void deleteAll() throws IOException {
    if (Files.isSymbolicLink(setting())) {
      DirectoryTrees.delete(Files.readSymbolicLink(setting()));
    }
  }

  private static Path createPrivate(Path directory) throws IOException {
    return Files.createDirectories(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private static void rename(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(to.resolveSibling(""));
  }
}
