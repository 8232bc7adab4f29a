package kontiki.node.kubelet.probe;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files through which a backup notifies the kubelet that it has paused a container. Each is
 * named after a container's ID, and has the end of the pause as {@link System#nanoTime}, which on
 * Linux is the same in all processes. Stateless.
 *
 * @param rootDir the kubelet's root directory
 */
public record ContainerPauses(Path rootDir) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerPauses.class);

  public Path directory() {
    return rootDir.resolve("paused");
  }

  public Path file(String containerId) {
    return directory().resolve(containerId);
  }

  public static byte[] content(long endNanos) {
    return Long.toString(endNanos).getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns whether the container was paused at any time from then until now. */
  boolean wasPausedSince(String containerId, long nanos) {
    try {
      return Long.parseLong(Files.readString(file(containerId))) - nanos >= 0;
    } catch (NoSuchFileException neverPaused) {
      return false;
    } catch (IOException | NumberFormatException unreadable) {
      LOG.warn("container={} event=pause-unreadable error={}", containerId, unreadable.toString());
      return false;
    }
  }
}
