package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.TreeSet;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.runtime.PodPaths;

/**
 * The directories of pod logs. Other programs may use {@code /var/log/pods} too, so each directory
 * that the kubelet makes there has a link in {@link PodPaths#defaultLogRoot}. The link marks it as
 * this kubelet's, and keeps the paths of containers that were started with that log root valid.
 */
record LogDirectories(PodPaths paths) {
  private static final String FORMAT_VERSION = "v1";

  Path archive() {
    return paths.rootDir().resolve("log-archive").resolve(FORMAT_VERSION);
  }

  /** Creates the top directories. */
  void open() throws IOException {
    Files.createDirectories(paths.logRoot());
    Files.createDirectories(paths.defaultLogRoot());
    new ContainerLogLinks(paths.logRoot()).createDirectory();
    Files.createDirectories(archive());
    Files.setPosixFilePermissions(archive(), PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns the directory names of the pods that have logs. */
  Set<String> podNames() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path root : Set.of(archive(), paths.defaultLogRoot())) {
      DirectoryListing.of(root).forEach(pod -> names.add(pod.getFileName().toString()));
    }
    return names;
  }

  /** Makes a pod's existing logs available in the log root, if they are not there yet. */
  void adopt(String name) throws IOException {
    Path own = paths.defaultLogRoot().resolve(name);
    Path standard = paths.logRoot().resolve(name);
    if (Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS) && !exists(standard)) {
      try {
        Files.move(own, standard, StandardCopyOption.ATOMIC_MOVE);
      } catch (AtomicMoveNotSupportedException otherFileSystem) {
        // Running containers have their files open, so a copy would miss lines.
        Files.createSymbolicLink(standard, own);
      }
    }
    if (exists(standard)) {
      create(name);
    }
  }

  void create(String name) throws IOException {
    Path own = paths.defaultLogRoot().resolve(name);
    Path standard = paths.logRoot().resolve(name);
    if (!own.equals(standard) && !exists(own)) {
      Files.createSymbolicLink(own, standard);
    }
    Files.createDirectories(standard);
  }

  void delete(String name) throws IOException {
    TreeDeleter.delete(paths.logRoot().resolve(name));
    TreeDeleter.delete(paths.defaultLogRoot().resolve(name));
  }

  private static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }
}
