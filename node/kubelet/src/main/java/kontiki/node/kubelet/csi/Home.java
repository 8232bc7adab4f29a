package kontiki.node.kubelet.csi;

import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The kubelet's root directory. CSI driver manifests hard-code {@code /var/lib/kubelet}, so host
 * paths below it are redirected to the actual directory. Such a driver sees the kubelet's files
 * under the default path, so the paths sent to it are mapped back.
 */
public record Home(Path directory) {
  private static final Path USUAL = Path.of("/var/lib/kubelet");

  /** Maps a path from a manifest or a driver to the actual path on the host. */
  public Path here(Path named) {
    return named.startsWith(USUAL) ? directory.resolve(USUAL.relativize(named)) : named;
  }

  /**
   * Returns the mapping from kubelet paths to the driver's paths, inferred from its socket path.
   */
  UnaryOperator<Path> seenBy(Path endpoint) {
    return endpoint.startsWith(USUAL)
        ? path -> USUAL.resolve(directory.relativize(path))
        : UnaryOperator.identity();
  }

  /** Returns the directory of plugin registration sockets. */
  Path registrations() {
    return directory.resolve("plugins_registry");
  }

  /** Returns the directory of driver sockets. */
  Path plugins() {
    return directory.resolve("plugins");
  }
}
