package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.jspecify.annotations.Nullable;

/**
 * A directory for temporary files that only root may read. Closing deletes it, and the next user
 * deletes what a killed process has left.
 */
public final class WorkDirectory implements AutoCloseable {
  private final Path path;
  private final @Nullable FileChannel lock;

  private WorkDirectory(Path path, @Nullable FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Opens a directory in the data directory. Waits for a while if another process uses it. */
  public static WorkDirectory lock(ClusterDataDirLayout layout, String name) throws IOException {
    return open(layout, name, LockFiles.lock(lockFile(layout, name)));
  }

  /** Like {@link #lock}, but returns empty instead of waiting. */
  public static Optional<WorkDirectory> tryLock(ClusterDataDirLayout layout, String name)
      throws IOException {
    FileChannel lock = LockFiles.open(lockFile(layout, name));
    if (lock.tryLock() == null) {
      lock.close();
      return Optional.empty();
    }
    return Optional.of(open(layout, name, lock));
  }

  private static WorkDirectory open(ClusterDataDirLayout layout, String name, FileChannel lock)
      throws IOException {
    try {
      Path path = parent(layout).resolve(name);
      DirectoryTrees.delete(path);
      return new WorkDirectory(Files.createDirectory(path), lock);
    } catch (IOException failed) {
      lock.close();
      throw failed;
    }
  }

  /** Opens a directory among the host's temporary files, for a host that may have no cluster. */
  public static WorkDirectory temporary() throws IOException {
    return new WorkDirectory(Files.createTempDirectory("kontiki-backup"), null);
  }

  static Path lockFile(ClusterDataDirLayout layout, String name) throws IOException {
    return parent(layout).resolve(name + ".lock");
  }

  /** Creates the directory {@code backups}. It fails if the cluster was deleted meanwhile. */
  static Path parent(ClusterDataDirLayout layout) throws IOException {
    if (!Files.isDirectory(layout.root())) {
      throw new NoSuchFileException(layout.root().toString());
    }
    return Files.createDirectories(
        layout.backups(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      DirectoryTrees.delete(path);
    }
  }
}
