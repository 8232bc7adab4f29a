package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import kontiki.base.files.DurableFiles;

/**
 * The last known API servers (host and port) of a multi-node cluster, saved on disk so that
 * components can start while one server is down.
 */
public final class SavedApiServerAddresses {

  /** Matches the host in host:port: a name, an IPv4 address, or an IPv6 address in brackets. */
  public static final String HOST_PATTERN = "(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9.-]+)";

  private SavedApiServerAddresses() {}

  /**
   * Returns the known servers in the order to try them. A control plane lists its own first; a
   * worker starts at a position derived from its name, which spreads the load.
   */
  public static List<String> read(ClusterSpec spec) throws IOException {
    Path file = spec.layout().servers();
    NetworkSpec network = spec.network();
    List<String> known =
        new ArrayList<>(Files.exists(file) ? new TreeSet<>(Files.readAllLines(file)) : List.of());
    if (spec.hasControlPlane()) {
      known.remove(network.server());
      known.addFirst(network.server());
    } else {
      Collections.rotate(
          known, Math.floorMod(network.node().hashCode(), Math.max(1, known.size())));
      if (!known.contains(network.server())) {
        // The address used to join, which may be a load balancer or a former server.
        known.add(network.server());
      }
    }
    return List.copyOf(known);
  }

  /** Returns the URLs of the known servers other than this control plane's. */
  public static List<String> otherUrls(ClusterSpec spec) throws IOException {
    return read(spec).stream()
        .filter(server -> !server.equals(spec.network().server()))
        .map(server -> "https://" + server)
        .toList();
  }

  /**
   * Saves the list.
   *
   * @return whether it has changed
   */
  public static boolean write(ClusterDataDirLayout layout, List<String> servers)
      throws IOException {
    Path file = layout.servers();
    List<String> sorted = List.copyOf(new TreeSet<>(servers));
    if (Files.exists(file) && Files.readAllLines(file).equals(sorted)) {
      return false;
    }
    if (sorted.size() > 1) {
      // Another control plane has joined, so the next reset must leave etcd.
      Files.deleteIfExists(layout.lastMemberMarker());
    }
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    DurableFiles.write(file, (String.join("\n", sorted) + "\n").getBytes(StandardCharsets.UTF_8));
    return true;
  }

  /** Returns the host of a host:port, without the brackets of an IPv6 address. */
  public static String host(String server) {
    return server.substring(0, server.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
  }
}
