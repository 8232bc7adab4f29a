package kontiki.node.setup.bootstrap.teardown;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.List;
import kontiki.node.cri.CniResults;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.LocalNode;

/** Removes the files that killed runtimes and CNI plugins leave outside the data directory. */
final class RuntimeLeftoverCleanup {

  private static final Path SHIM_SOCKETS = Path.of("/run/containerd/s");
  private static final Path CNI_RESULTS = CniResults.DIRECTORY;

  private RuntimeLeftoverCleanup() {}

  /** Returns the IDs of the sandboxes for which a runtime has files. */
  static List<String> sandboxes(ClusterDataDirLayout layout, String node) throws IOException {
    Path directory =
        layout.runtimeDirectory(node).resolve("root/io.containerd.grpc.v1.cri/sandboxes");
    return DirectoryTrees.list(directory).stream()
        .map(sandbox -> sandbox.getFileName().toString())
        .toList();
  }

  /** Removes the files of one node, while the others keep running. */
  static void removeForNode(ClusterDataDirLayout layout, String node) throws IOException {
    removeShimSockets(layout.runtimeDirectory(node));
    removeCniResults(sandboxes(layout, node));
  }

  private static void removeShimSockets(Path runtimeDirectory) throws IOException {
    if (Files.isDirectory(runtimeDirectory)) {
      removeDeadSockets(
          SHIM_SOCKETS,
          Files.readAttributes(runtimeDirectory, BasicFileAttributes.class).creationTime());
    }
  }

  static void remove(ClusterSpec spec, Collection<String> sandboxes) throws IOException {
    for (LocalNode place : spec.localNodes()) {
      removeShimSockets(spec.layout().runtimeDirectory(place.name()));
    }
    removeCniResults(sandboxes);
    if (!HostClusters.LOCAL.activeExcept(spec.slot()).isEmpty()) {
      // Another cluster's runtime may be about to create a file in these directories.
      return;
    }
    for (Path directory :
        List.of(SHIM_SOCKETS, SHIM_SOCKETS.getParent(), CNI_RESULTS, CNI_RESULTS.getParent())) {
      DirectoryTrees.deleteIfEmpty(directory);
    }
  }

  /**
   * Removes the sockets that were created after {@code since} and have no listener. The shims of
   * all runtimes on a host share one socket directory, with names that are hashes of the sandbox. A
   * killed shim leaves its socket and containerd forgets the sandbox, so the owner of a socket
   * cannot be determined.
   */
  static void removeDeadSockets(Path directory, FileTime since) throws IOException {
    for (Path socket : DirectoryTrees.list(directory)) {
      if (isDead(socket, since)) {
        Files.deleteIfExists(socket);
      }
    }
  }

  private static boolean isDead(Path socket, FileTime since) {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      BasicFileAttributes file = Files.readAttributes(socket, BasicFileAttributes.class);
      if (file.isOther() && file.lastModifiedTime().compareTo(since) >= 0) {
        channel.configureBlocking(false);
        channel.connect(UnixDomainSocketAddress.of(socket));
      }
      return false;
    } catch (ConnectException refused) {
      return true;
    } catch (IOException busyOrGone) {
      return false;
    }
  }

  /** Removes only these sandboxes' files, because all runtimes on the host share the directory. */
  private static void removeCniResults(Collection<String> sandboxes) throws IOException {
    for (Path result : DirectoryTrees.list(CNI_RESULTS)) {
      String name = result.getFileName().toString();
      if (sandboxes.stream().anyMatch(sandbox -> name.contains("-" + sandbox + "-"))) {
        Files.deleteIfExists(result);
      }
    }
  }
}
