package kontiki.node.setup.host.containerd;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.proxy.network.CniConfigFiles;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.setup.host.packages.SystemPackages;
import kontiki.node.setup.host.system.CreatedDirectories;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.LocalNode;

/**
 * Makes a node's files available where other programs expect them. The files stay in the data
 * directory, and nothing of another program is replaced. See docs/node-paths.md.
 */
public final class StandardPaths {
  /** The plugins that the built-in pod network runs. */
  private static final List<String> CNI_PLUGINS =
      List.of("bridge", "host-local", "loopback", "portmap");

  private final ClusterSpec spec;
  private final ClusterDataDirLayout layout;
  private final Path root;

  public StandardPaths(ClusterSpec spec) {
    this(spec, Path.of("/"));
  }

  StandardPaths(ClusterSpec spec, Path root) {
    this.spec = spec;
    this.layout = spec.layout();
    this.root = root;
  }

  /** Returns the directory that has a node's etc/cni and opt/cni. */
  public static Path cniRoot(ClusterSpec spec, String node) {
    return spec.network().isHostNode()
        ? Path.of("/")
        : PodPaths.nodeRoot(spec.layout().kubeletDirectory(node));
  }

  /**
   * Creates what is missing. Call it after {@link ContainerdSetup#configure}.
   *
   * @return a warning for each path on the host that could not be provided; pods run without them
   */
  public List<String> create() throws IOException {
    for (LocalNode node : spec.localNodes()) {
      Path own = PodPaths.nodeRoot(layout.kubeletDirectory(node.name()));
      link(own.resolve(PodPaths.RUNTIME_SOCKET), layout.runtimeSocket(node.name()));
      if (!spec.network().isHostNode()) {
        Files.createDirectories(own.resolve(CniPluginDetector.CONF_DIR));
        Files.createDirectories(own.resolve(CniPluginDetector.BIN_DIR));
      }
    }
    List<String> warnings = new ArrayList<>();
    if (isNode()) {
      new CreatedDirectories(layout.createdDirectories())
          .recordMissing(
              List.of(
                  root.resolve(CniPluginDetector.CONF_DIR),
                  root.resolve(CniPluginDetector.BIN_DIR),
                  Path.of(root.toString(), PodPaths.STANDARD_LOG_ROOT.toString()),
                  Path.of(root.toString(), "var/log/containers")));
      for (Action action :
          List.<Action>of(this::linkKubeletDirectory, this::linkSocket, this::copyCniPlugins)) {
        try {
          action.run();
        } catch (FileSystemException failure) {
          warnings.add("add-ons may not find this node's files: " + failure.getMessage());
        }
      }
    }
    return warnings;
  }

  private interface Action {
    void run() throws IOException;
  }

  private boolean isNode() {
    return spec.network().isHostNode() && spec.runsNodes();
  }

  private Path kubeletLink() {
    return Path.of(root.toString(), PodPaths.STANDARD_ROOT_DIR.toString());
  }

  private void linkKubeletDirectory() throws IOException {
    Path link = kubeletLink();
    // Removing kubeadm's kubelet leaves an empty directory.
    DirectoryTrees.deleteIfEmpty(link);
    link(link, layout.kubeletDirectory(spec.network().node()));
    if (!isOwnLink(link)) {
      throw new FileSystemException(
          link + " already exists: if no other kubelet uses it, unmount it or move it away");
    }
  }

  /** Docker would use any containerd that it finds at this path. */
  private void linkSocket() throws IOException {
    if (!SystemPackages.hasDocker(root)) {
      link(root.resolve(PodPaths.RUNTIME_SOCKET), layout.runtimeSocket(spec.network().node()));
    }
  }

  /**
   * A link would dangle in the pods that install or run plugins. A copy has the time of the node's
   * marker file, by which {@link #remove} recognizes it.
   */
  private void copyCniPlugins() throws IOException {
    Path runtimeBinDir = ContainerdSetup.cniBinDirectory(layout, spec.network().node());
    Path binDir = Files.createDirectories(root.resolve(CniPluginDetector.BIN_DIR));
    for (String name : CNI_PLUGINS) {
      Path copy = binDir.resolve(name);
      if (!Files.exists(copy, NOFOLLOW_LINKS)) {
        Path temporary = DurableFiles.temporary(copy);
        Files.copy(runtimeBinDir.resolve(name), temporary, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(temporary, Files.getLastModifiedTime(marker()));
        DurableFiles.sync(temporary);
        Files.move(temporary, copy, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private Path marker() {
    return ContainerdSetup.cniBinDirectory(layout, spec.network().node())
        .resolve(CniPluginDetector.MARKER_FILE);
  }

  /** The link is relative, so that it also works in a pod that mounts the host's root. */
  private void link(Path link, Path target) throws IOException {
    if (!Files.exists(link, NOFOLLOW_LINKS)) {
      Path directory = Files.createDirectories(link.resolveSibling("")).toRealPath();
      Path real = layout.root().toRealPath().resolve(layout.root().relativize(target));
      Files.createSymbolicLink(link, directory.relativize(real));
    }
  }

  private boolean isOwnLink(Path link) throws IOException {
    Path data = Files.exists(layout.root()) ? layout.root().toRealPath() : layout.root();
    return Files.isSymbolicLink(link)
        && link.resolveSibling("")
            .toRealPath()
            .resolve(Files.readSymbolicLink(link))
            .normalize()
            .startsWith(data);
  }

  /** Frees the socket's path when the runtime has stopped. */
  public void removeSocketLink() throws IOException {
    removeLink(root.resolve(PodPaths.RUNTIME_SOCKET));
  }

  /** Removes the rest. Call it before the data directory is deleted. */
  public void remove() throws IOException {
    if (!isNode()) {
      return;
    }
    removeLink(kubeletLink());
    Path network = root.resolve(CniPluginDetector.CONF_DIR).resolve(CniConfigFiles.STANDARD_NAME);
    Files.deleteIfExists(network);
    Files.deleteIfExists(DurableFiles.temporary(network));
    for (String name : CNI_PLUGINS) {
      Path copy = root.resolve(CniPluginDetector.BIN_DIR).resolve(name);
      if (Files.exists(DurableFiles.temporary(copy))) {
        Files.delete(DurableFiles.temporary(copy));
      }
      if (Files.exists(copy)
          && Files.exists(marker())
          && Files.getLastModifiedTime(copy).equals(Files.getLastModifiedTime(marker()))) {
        Files.delete(copy);
      }
    }
  }

  private void removeLink(Path link) throws IOException {
    if (isOwnLink(link)) {
      Files.delete(link);
    }
  }
}
