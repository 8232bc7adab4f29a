package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import kontiki.node.kubelet.files.DirectoryListing;

/**
 * The links {@code containers/POD_NAMESPACE_CONTAINER-ID.log} that log shippers read. They are
 * relative, so they resolve wherever a pod mounts them. They exist only if the log root is named
 * {@code pods}.
 */
record ContainerLogLinks(Path logRoot) {
  private static final String SUFFIX = ".log";
  private static final int MAX_FILE_NAME_LENGTH = 255;
  private static final Path PODS = Path.of("../pods");

  /** Returns a link's file name, cut as by the upstream kubelet. */
  static String name(ContainerLog log, String containerId) {
    String name =
        log.pod().name() + "_" + log.pod().namespace() + "_" + log.container() + "-" + containerId;
    return name.substring(0, Math.min(name.length(), MAX_FILE_NAME_LENGTH - SUFFIX.length()))
        + SUFFIX;
  }

  void createDirectory() throws IOException {
    if (logRoot.endsWith("pods")) {
      Files.createDirectories(directory());
    }
  }

  void create(String name, Path logFile) throws IOException {
    if (logRoot.endsWith("pods")) {
      Path link = Files.createDirectories(directory()).resolve(name);
      Files.deleteIfExists(link);
      Files.createSymbolicLink(link, PODS.resolve(logRoot.relativize(logFile)));
    }
  }

  /** Creates the missing links, and removes others whose log is gone. The values are log files. */
  void sync(Map<String, Path> wanted) throws IOException {
    if (!logRoot.endsWith("pods")) {
      return;
    }
    Map<String, Path> missing = new HashMap<>(wanted);
    for (Path link : DirectoryListing.of(directory())) {
      if (missing.remove(link.getFileName().toString()) == null
          && Files.notExists(link)
          && Files.isSymbolicLink(link)
          && Files.readSymbolicLink(link).startsWith(PODS)) {
        Files.delete(link);
      }
    }
    for (Map.Entry<String, Path> link : missing.entrySet()) {
      create(link.getKey(), link.getValue());
    }
  }

  private Path directory() {
    return logRoot.resolveSibling("containers");
  }
}
