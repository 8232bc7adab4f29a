package kontiki.node.kubelet.csi;

import java.nio.file.Path;
import java.util.function.UnaryOperator;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * The kubelet's root directory. CSI driver manifests hard-code {@code /var/lib/kubelet}, so host
 * paths below it are redirected to the actual directory. Such a driver sees the kubelet's files
 * under the default path, so the paths sent to it are mapped back.
 */
public record KubeletRootDir(Path directory) {

  /** Maps a path from a manifest or a driver to the actual path on the host. */
  public Path toHostPath(Path path) {
    return path.startsWith(PodPaths.STANDARD_ROOT_DIR)
        ? directory.resolve(PodPaths.STANDARD_ROOT_DIR.relativize(path))
        : path;
  }

  /** Returns the mapping from kubelet paths to driver paths, inferred from the socket path. */
  UnaryOperator<Path> pathMapperFor(Path endpoint) {
    return endpoint.startsWith(PodPaths.STANDARD_ROOT_DIR)
        ? path -> PodPaths.STANDARD_ROOT_DIR.resolve(directory.relativize(path))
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
