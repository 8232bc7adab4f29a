package kontiki.node.setup.bootstrap.teardown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.cli.Step;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.logs.ContainerLogStore;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.setup.host.containerd.StandardPaths;
import kontiki.node.setup.host.system.CreatedDirectories;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.host.system.VolumeDirectory;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSlot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.LocalNode;

/** The steps that delete the files of a cluster, after {@link ClusterTeardown} has stopped it. */
public record ClusterFileRemover(ClusterSpec spec, Consumer<String> progress) {
  /** Keeps the data. */
  public Step temporaryFiles() {
    ClusterDataDirLayout layout = spec.layout();
    return new Step(
        "delete-temporary-files",
        "Delete %s. Objects, volumes and images stay.".formatted(layout.run()),
        () -> {
          DirectoryTrees.delete(layout.run());
          deactivate();
          progress.accept("objects, volumes and images kept in " + layout.root());
        });
  }

  public List<Step> allFiles() throws IOException {
    List<Step> steps = new ArrayList<>();
    if (spec.network().isHostNode()) {
      steps.add(nodePaths());
    }
    steps.addAll(SystemdServiceControl.unbindSteps(spec));
    var created = new CreatedDirectories(spec.layout().createdDirectories());
    if (!created.list().isEmpty()) {
      String effect = "Delete these, if they are empty: " + String.join(", ", created.list()) + ".";
      steps.add(new Step("delete-directories", effect, created::deleteEmpty));
    }
    steps.add(data());
    return steps;
  }

  /**
   * Returns the step for what is left of a cluster without a spec, after an interruption at the
   * very start of its setup or the very end of its removal.
   */
  public static Optional<Step> leftovers(Path directory, Consumer<String> progress)
      throws IOException {
    List<Path> files = new ArrayList<>(new ClusterDataDirLayout(directory).filesBeforeSpec());
    for (ClusterSpec active : HostClusters.LOCAL.active()) {
      if (active.dataDirectory().equals(directory)) {
        files.addAll(runtimeFiles(active.slot()));
      }
    }
    files.removeIf(file -> !Files.exists(file));
    boolean isStandard =
        directory.equals(ClusterDataDirLayout.DEFAULT_ROOT)
            || HostClusters.LOCAL.namedRoot().equals(directory.getParent());
    if ((isStandard || !files.isEmpty())
        && Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        && files.containsAll(DirectoryTrees.list(directory))
        && !HostMounts.isMountPoint(directory)) {
      files.add(directory);
    }
    if (files.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Step(
            "delete-leftovers",
            files.stream().map(Path::toString).collect(Collectors.joining(", ", "Delete ", ".")),
            () -> {
              for (Path file : files) {
                Files.deleteIfExists(file);
              }
              deleteNamedRoot(directory);
              progress.accept("removed the files that an interrupted command has left");
            }));
  }

  /** The nodes of {@code up} have these in the data directory. */
  private Step nodePaths() {
    return new Step(
        "delete-node-paths",
        "Delete the pods' logs in %s, and Kontiki's files in %s, /etc/cni and /opt/cni."
            .formatted(PodPaths.STANDARD_LOG_ROOT, PodPaths.STANDARD_ROOT_DIR),
        () -> {
          for (LocalNode node : spec.localNodes()) {
            Path kubelet = spec.layout().kubeletDirectory(node.name());
            ContainerLogStore.deletePodLogs(new PodPaths(kubelet, PodPaths.STANDARD_LOG_ROOT));
          }
          new StandardPaths(spec).remove();
        });
  }

  /** This is the only step that is left once the spec has been renamed. */
  public Step data() {
    return new Step(
        "delete-data",
        "Delete %s, with all objects, keys, volumes and images.".formatted(spec.dataDirectory()),
        () -> {
          new VolumeDirectory(spec.layout()).deleteAll();
          deleteDataDirectory();
          deactivate();
          progress.accept(spec.dataDirectory() + " removed");
        });
  }

  /** A mount point is emptied, and stays mounted. */
  private void deleteDataDirectory() throws IOException {
    Path root = spec.dataDirectory();
    HostMounts.detachBelow(root, relative -> !relative.toString().isEmpty());
    if (Files.isSymbolicLink(root)) {
      progress.accept(
          "warning: %s is a link, so the keys and volumes in %s are kept"
              .formatted(root, Files.readSymbolicLink(root)));
    } else {
      new DataDirectoryRemover(new LocalHost(), spec.layout()).empty();
    }
    if (!HostMounts.isMountPoint(root)) {
      DirectoryTrees.delete(root);
    }
    deleteNamedRoot(root);
  }

  private static void deleteNamedRoot(Path dataDirectory) throws IOException {
    if (HostClusters.LOCAL.namedRoot().equals(dataDirectory.getParent())) {
      DirectoryTrees.deleteIfEmpty(HostClusters.LOCAL.namedRoot());
    }
  }

  /** After an interruption, another cluster may have become the active one. */
  private void deactivate() throws IOException {
    if (HostClusters.LOCAL.active().stream()
        .noneMatch(other ->
            other.slot().name().equals(spec.slot().name()) && !other.id().equals(spec.id()))) {
      for (Path file : runtimeFiles(spec.slot())) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Returns a cluster's files in /run. The active spec, which leads to the others, is last. */
  private static List<Path> runtimeFiles(ClusterSlot slot) {
    Path active = HostClusters.LOCAL.activeSpec(slot);
    List<Path> files =
        slot.isNamed()
            ? List.of(active)
            : List.of(SystemdServiceControl.PID_FILE, SystemdServiceControl.HANDOVER, active);
    return files.stream().flatMap(file -> Stream.of(DurableFiles.temporary(file), file)).toList();
  }
}
