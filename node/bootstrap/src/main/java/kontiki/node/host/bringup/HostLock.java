package kontiki.node.host.bringup;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import kontiki.node.host.cluster.ClusterDataDirLayout;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.pki.ca.internal.files.LockFiles;
import org.jspecify.annotations.Nullable;

/**
 * A file lock that prevents commands such as {@code up} and {@code down} from running concurrently
 * on this host. The file is deleted on release if there is no cluster.
 */
public final class HostLock implements AutoCloseable {

  private static final Path FILE = ClusterDataDirLayout.HOST_LOCK;
  private static final Path DIRECTORY = Objects.requireNonNull(FILE.getParent());

  private final FileChannel channel;

  private HostLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Acquires the lock, or throws if another process holds it. */
  public static HostLock acquire() throws IOException {
    while (true) {
      Files.createDirectories(DIRECTORY);
      FileChannel channel = LockFiles.open(FILE);
      Object opened = fileKey();
      FileLock lock = channel.tryLock();
      if (lock == null) {
        channel.close();
        throw new IOException(
            "another kontiki command is changing this host (up, down, init, join, reset, upgrade,"
                + " backup or secrets): wait for it to finish");
      }
      // The previous holder may have deleted the file after it was opened here.
      if (opened != null && opened.equals(fileKey())) {
        return new HostLock(channel);
      }
      channel.close();
    }
  }

  private static @Nullable Object fileKey() throws IOException {
    return Files.exists(FILE)
        ? Files.readAttributes(FILE, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).fileKey()
        : null;
  }

  @Override
  public void close() throws IOException {
    if (!Files.exists(ClusterDataDirLayout.ACTIVE_SPEC)) {
      Files.deleteIfExists(FILE);
      if (Files.isDirectory(DIRECTORY) && DirectoryTrees.isEmpty(DIRECTORY)) {
        Files.delete(DIRECTORY);
      }
    }
    channel.close();
  }
}
