package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.TreeDeleter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log archive from stopping the kubelet at every start. If the process has died twice in
 * a row while it indexed the archive, the logs of deleted pods are set aside. Not thread-safe.
 */
record ArchiveLoadGuard(LogDirectories directories) {
  private static final int MAX_FAILED_LOADS = 2;
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveLoadGuard.class);

  /** Call before indexing. A full disk must not keep the kubelet from starting. */
  void loading() {
    try {
      if (LogSegment.sizeOf(attempts()) >= MAX_FAILED_LOADS) {
        setAside();
      }
      Files.write(
          attempts(), new byte[] {'\n'}, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException failure) {
      LOG.warn("event=log-archive-not-guarded error={}", failure.toString());
    }
  }

  void loaded() throws IOException {
    Files.deleteIfExists(attempts());
  }

  private void setAside() throws IOException {
    Files.createDirectories(
        aside(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (Path pod : DirectoryListing.of(directories.archive())) {
      Path name = pod.getFileName();
      Path target = aside().resolve(name);
      if (Files.notExists(
              directories.paths().defaultLogRoot().resolve(name), LinkOption.NOFOLLOW_LINKS)
          && Files.notExists(target)) {
        Files.move(pod, target);
      }
    }
    LOG.warn(
        "event=log-archive-set-aside path={}: the kubelet stopped twice while it read these logs,"
            + " so searches no longer find them; read them with zgrep",
        aside());
  }

  /** Deletes what was set aside before this time, and returns whether there was anything. */
  boolean deleteSetAside(Instant before) throws IOException {
    boolean isDue =
        Files.exists(aside()) && Files.getLastModifiedTime(aside()).toInstant().isBefore(before);
    if (isDue) {
      TreeDeleter.delete(aside());
    }
    return isDue;
  }

  /** Has one byte for each attempt that has not finished. */
  private Path attempts() {
    return directories.archive().resolveSibling("loading");
  }

  private Path aside() {
    return directories.archive().resolveSibling("set-aside");
  }
}
