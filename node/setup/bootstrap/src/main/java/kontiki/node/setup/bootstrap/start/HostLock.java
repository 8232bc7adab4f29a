package kontiki.node.setup.bootstrap.start;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.files.LockFiles;
import kontiki.base.time.Poller;
import kontiki.node.setup.host.systemd.SystemdServiceControl;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import org.jspecify.annotations.Nullable;

/**
 * A file lock that prevents commands such as {@code up} and {@code down} from running concurrently
 * on this host. The file is deleted on release if there is no cluster.
 */
public final class HostLock implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(15);
  private static final String BUSY =
      "another kontiki command is changing this host (up, down, init, join, reset, upgrade, backup"
          + " or secrets)";

  private final Path file;
  private final FileChannel channel;

  private HostLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Waits for the lock, and tells {@code progress} if it has to. A command that systemd runs does
   * not wait, because the holder may be waiting for systemd.
   */
  public static HostLock await(Consumer<String> progress) throws IOException, InterruptedException {
    Duration timeout = SystemdServiceControl.isInsideUnit() ? Duration.ZERO : TIMEOUT;
    return acquire(ClusterDataDirLayout.HOST_LOCK, timeout, progress);
  }

  static HostLock acquire(Path file, Duration timeout, Consumer<String> progress)
      throws IOException, InterruptedException {
    Poller poller = new Poller(timeout, Duration.ofMillis(100));
    for (boolean isFirst = true; ; isFirst = false) {
      Optional<FileChannel> locked = tryLock(file);
      if (locked.isPresent()) {
        return new HostLock(file, locked.get());
      }
      if (!poller.pause()) {
        throw new IOException(BUSY + ": wait for it to finish");
      } else if (isFirst) {
        progress.accept("waiting: " + BUSY);
      }
    }
  }

  private static Optional<FileChannel> tryLock(Path file) throws IOException {
    while (true) {
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      Object before = fileKey(file);
      FileChannel channel;
      try {
        channel = LockFiles.open(file);
      } catch (NoSuchFileException deletedByPreviousHolder) {
        continue;
      }
      boolean isLocked = channel.tryLock() != null;
      // The previous holder may have deleted the file after it was opened here.
      if (isLocked && before != null && before.equals(fileKey(file))) {
        return Optional.of(channel);
      }
      channel.close();
      if (!isLocked) {
        return Optional.empty();
      }
    }
  }

  private static @Nullable Object fileKey(Path file) throws IOException {
    try {
      return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException none) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      if (!Files.exists(ClusterDataDirLayout.ACTIVE_SPEC)) {
        Files.deleteIfExists(file);
        // This fails if the directory has the files of a named cluster or of the next holder.
        var _ = Objects.requireNonNull(file.getParent()).toFile().delete();
      }
    }
  }
}
