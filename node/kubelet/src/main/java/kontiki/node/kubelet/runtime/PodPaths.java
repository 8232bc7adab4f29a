package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.RawFileNameBytes;

/** The layout of pod files and directories on the node. */
public record PodPaths(Path rootDir, Path logRoot) {
  /** File names in a pod's directory. */
  public static final String HOSTS = "etc-hosts";

  public static final String TERMINATION_MESSAGES = "containers";

  /** Where log shippers look for the logs of pods. */
  public static final Path STANDARD_LOG_ROOT = Path.of("/var/log/pods");

  public static final Path STANDARD_ROOT_DIR = Path.of("/var/lib/kubelet");

  /** Where other programs look for containerd's socket, relative to the root. */
  public static final String RUNTIME_SOCKET = "run/containerd/containerd.sock";

  /** The paths that may belong to another node or container runtime on the same host. */
  private static final List<String> NODE_PATHS = List.of("etc/cni", "opt/cni", RUNTIME_SOCKET);

  /**
   * Maps a path at or below {@code /var/log} to this node's logs if they are in a root directory of
   * its own, as when several nodes share a host. Returns other paths unchanged.
   */
  private Path toNodeLogPath(Path path) {
    Path varLog = STANDARD_LOG_ROOT.resolveSibling("");
    boolean ownLogs = logRoot.equals(defaultLogRoot()) && !rootDir.equals(STANDARD_ROOT_DIR);
    return ownLogs && path.startsWith(varLog) && !path.startsWith(rootDir)
        ? logRoot.resolveSibling("").resolve(varLog.relativize(path))
        : path;
  }

  /** Returns the directory that holds this node's own versions of {@link #NODE_PATHS}. */
  public static Path nodeRoot(Path rootDir) {
    return rootDir.resolve("host-paths");
  }

  /** Maps the path of a hostPath volume to this node's own version of it, if there is one. */
  public Path toNodePath(Path path) {
    Path absolute = Path.of(path.normalize().toString().replaceFirst("^/var/run/", "/run/"));
    Path own = nodeRoot(rootDir);
    for (String mapped : NODE_PATHS) {
      if (absolute.startsWith("/" + mapped)
          && Files.exists(own.resolve(mapped), LinkOption.NOFOLLOW_LINKS)) {
        return Path.of(own.toString(), absolute.toString());
      }
    }
    return toNodeLogPath(path);
  }

  public Path pods() {
    return rootDir.resolve("pods");
  }

  /** Returns the parent directory of the volumes that are provisioned on the node's local disk. */
  public Path disks() {
    return new VolumeLocation(rootDir).current();
  }

  public Path pod(String uid) {
    return pods().resolve(element(uid));
  }

  /** Returns a volume's directory. The slash in the plugin name is escaped as a tilde. */
  public Path volume(String uid, String plugin, String name) {
    return pod(uid).resolve("volumes").resolve(plugin.replace("/", "~")).resolve(element(name));
  }

  /** Returns the plugin name if the kubelet writes the volume's files, otherwise empty. */
  public static Optional<String> objectVolumePlugin(Volume volume) {
    if (volume.getConfigMap() != null) {
      return Optional.of("kubernetes.io/configmap");
    }
    if (volume.getSecret() != null) {
      return Optional.of("kubernetes.io/secret");
    }
    if (volume.getDownwardAPI() != null) {
      return Optional.of("kubernetes.io/downward-api");
    }
    return Optional.ofNullable(volume.getProjected()).map(_ -> "kubernetes.io/projected");
  }

  /** Returns the directory of a pod's subPath bind mounts. */
  public Path subPaths(String uid) {
    return pod(uid).resolve("volume-subpaths");
  }

  /** Returns the subPath bind mount target for the container's volumeMount at this index. */
  public Path subPath(String uid, String volume, String container, int index) {
    return subPaths(uid)
        .resolve(element(volume))
        .resolve(element(container))
        .resolve(Integer.toString(index));
  }

  public Path hosts(String uid) {
    return pod(uid).resolve(HOSTS);
  }

  /** Returns the termination message file of a container run. */
  public Path terminationMessage(String uid, String container, int attempt) {
    return pod(uid)
        .resolve(TERMINATION_MESSAGES)
        .resolve(element(container))
        .resolve("termination-" + attempt);
  }

  /** Returns the log root of a kubelet that is not given another. */
  public Path defaultLogRoot() {
    return rootDir.resolve("log").resolve("pods");
  }

  public Path logs(ObjectMeta pod) {
    return logRoot.resolve(element(pod.getNamespace() + "_" + pod.getName() + "_" + pod.getUid()));
  }

  /** Returns a log file's path relative to the pod's log directory. */
  public static String logFile(String container, int attempt) {
    return container + "/" + attempt + ".log";
  }

  /** Returns a mutable list of a log's rotated files, oldest first. Their names end in a time. */
  public static List<Path> rotatedLogs(Path log) throws IOException {
    List<Path> files =
        DirectoryListing.of(log.toAbsolutePath().resolveSibling(""), log.getFileName() + ".*");
    // For a moment after compression, a file is followed by its compressed copy.
    for (int i = files.size() - 1; i > 0; i--) {
      if (files.get(i).toString().startsWith(files.get(i - 1) + ".")) {
        files.remove(i - 1);
      }
    }
    return files;
  }

  /** Checks that a name from an API object is at most one path element. */
  public static String element(String name) {
    if (!name.isEmpty() && !RawFileNameBytes.of(name).isEntry()) {
      throw new ContainerConfigException(
          "\"" + RawFileNameBytes.of(name) + "\" is not a valid directory name");
    }
    return name;
  }
}
