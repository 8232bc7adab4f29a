package kontiki.node.kubelet.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the paths of sockets in the kubelet's directory. A socket's path has at most 107 bytes,
 * and plugins choose names that fit only below {@code /var/lib/kubelet}. Thread-safe.
 */
public final class ShortSocketPaths implements UnaryOperator<Path>, AutoCloseable {
  private static final int MAX_BYTES = 107;

  private final Path rootDir;
  private @Nullable PathHandle root;

  public ShortSocketPaths(Path rootDir) {
    this.rootDir = rootDir;
  }

  /** Returns a path of the same file, which is valid in this process until {@link #close}. */
  @Override
  public synchronized Path apply(Path socket) {
    if (RawFileNameBytes.of(socket).bytes().length() <= MAX_BYTES || !socket.startsWith(rootDir)) {
      return socket;
    }
    try {
      root = root == null ? PathHandle.openForReading(rootDir) : root;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    // /proc/self/fd/100 would be longer than /var/lib/kubelet.
    return Path.of("/dev/fd/" + root.descriptor()).resolve(rootDir.relativize(socket));
  }

  @Override
  public synchronized void close() {
    try {
      if (root != null) {
        root.close();
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
