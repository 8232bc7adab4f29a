package kontiki.node.setup.bootstrap.teardown;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import kontiki.node.kubelet.logs.ContainerLogStore;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.setup.host.containerd.StandardPaths;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.HostMounts;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.host.system.Step;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterDataDirLayout;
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

  public List<Step> allFiles() {
    return spec.network().isHostNode() ? List.of(nodePaths(), data()) : List.of(data());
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
    Path parent = HostClusters.LOCAL.namedRoot();
    if (parent.equals(root.getParent())
        && Files.isDirectory(parent, LinkOption.NOFOLLOW_LINKS)
        && DirectoryTrees.isEmpty(parent)
        && !HostMounts.isMountPoint(parent)) {
      Files.delete(parent);
    }
  }

  /** After an interruption, another cluster may have become the active one. */
  private void deactivate() throws IOException {
    if (HostClusters.LOCAL.active().stream()
        .noneMatch(other ->
            other.slot().name().equals(spec.slot().name()) && !other.id().equals(spec.id()))) {
      if (!spec.slot().isNamed()) {
        Files.deleteIfExists(SystemdServiceControl.PID_FILE);
      }
      Files.deleteIfExists(HostClusters.LOCAL.activeSpec(spec.slot()));
    }
  }
}
