package kontiki.pki.ca.internal.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import kontiki.base.files.FileErrors;
import kontiki.base.files.LockFiles;
import kontiki.pki.ca.PkiLayout;

/** Serializes changes to a PKI directory among threads and processes. */
public final class PkiDirectoryLock {
  /** One lock per directory. The file lock excludes other processes, but not other threads. */
  private static final Map<Path, ReentrantLock> LOCKS = new ConcurrentHashMap<>();

  private PkiDirectoryLock() {}

  /** An action that runs under the directory lock and returns a result. */
  public interface LockedAction<T> {
    T run() throws IOException;
  }

  /** Runs an action under the directory lock, which is reentrant. */
  public static <T> T withLock(PkiLayout directory, LockedAction<T> action) {
    Path root = directory.root();
    ReentrantLock threadLock =
        LOCKS.computeIfAbsent(root.toAbsolutePath().normalize(), _ -> new ReentrantLock());
    threadLock.lock();
    try {
      if (threadLock.getHoldCount() > 1) {
        return action.run();
      }
      PkiFiles.createDirectories(root);
      try (FileChannel _ = LockFiles.lock(root.resolve(".lock"))) {
        return action.run();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    } finally {
      threadLock.unlock();
    }
  }
}
