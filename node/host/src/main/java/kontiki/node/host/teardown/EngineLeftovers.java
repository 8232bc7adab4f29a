package kontiki.node.host.teardown;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.cluster.NodePlace;

/**
 * Removes the files that killed container runtimes and CNI plugins leave outside the data
 * directory.
 */
final class EngineLeftovers {

  private static final Path SHIM_SOCKETS = Path.of("/run/containerd/s");
  private static final Path CNI_RESULTS = Path.of("/var/lib/cni/results");

  private EngineLeftovers() {}

  /** Returns the IDs of the sandboxes for which a runtime has files. */
  static List<String> sandboxes(Layout layout, String node) throws IOException {
    Path folder = layout.engine(node).resolve("root/io.containerd.grpc.v1.cri/sandboxes");
    List<String> sandboxes = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> content = Files.newDirectoryStream(folder)) {
        content.forEach(sandbox -> sandboxes.add(sandbox.getFileName().toString()));
      }
    }
    return sandboxes;
  }

  static void remove(ClusterSpec spec, Collection<String> sandboxes) throws IOException {
    for (NodePlace place : spec.places()) {
      Path engine = spec.layout().engine(place.name());
      if (Files.isDirectory(engine)) {
        removeDeadSockets(
            SHIM_SOCKETS, Files.readAttributes(engine, BasicFileAttributes.class).creationTime());
      }
    }
    removeCniResults(sandboxes);
    for (Path folder :
        List.of(SHIM_SOCKETS, SHIM_SOCKETS.getParent(), CNI_RESULTS, CNI_RESULTS.getParent())) {
      if (Files.isDirectory(folder) && Trees.isEmpty(folder)) {
        Files.delete(folder);
      }
    }
  }

  /**
   * Removes the sockets that were created after {@code since} and have no listener. The shims of
   * all runtimes on a host share one socket directory, with names that are hashes of the sandbox. A
   * killed shim leaves its socket and containerd forgets the sandbox, so the owner of a socket
   * cannot be determined.
   */
  static void removeDeadSockets(Path folder, FileTime since) throws IOException {
    if (!Files.isDirectory(folder)) {
      return;
    }
    try (DirectoryStream<Path> sockets = Files.newDirectoryStream(folder)) {
      for (Path socket : sockets) {
        if (isDead(socket, since)) {
          Files.deleteIfExists(socket);
        }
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

  /**
   * Removes only the files of these sandboxes, because all runtimes on the host share the
   * directory.
   */
  private static void removeCniResults(Collection<String> sandboxes) throws IOException {
    if (!Files.isDirectory(CNI_RESULTS)) {
      return;
    }
    try (DirectoryStream<Path> results = Files.newDirectoryStream(CNI_RESULTS)) {
      for (Path result : results) {
        String name = result.getFileName().toString();
        if (sandboxes.stream().anyMatch(sandbox -> name.contains("-" + sandbox + "-"))) {
          Files.deleteIfExists(result);
        }
      }
    }
  }
}
