package kontiki.node.host.supervise;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.machine.ProcessIdentity;

/**
 * A marker file that announces a planned restart of this host's control plane, so that the
 * supervisor redirects clients to other API servers first. It is valid until it is closed or the
 * announcing process exits.
 */
public final class PlannedRestart implements AutoCloseable {
  private final Path file;

  private PlannedRestart(Path file) {
    this.file = file;
  }

  private static Path file(Layout layout) {
    return layout.run().resolve("planned-restart");
  }

  /** Writes the marker. */
  public static PlannedRestart announce(Layout layout) throws IOException {
    ProcessIdentity self = ProcessIdentity.of(ProcessHandle.current().pid()).orElseThrow();
    ClusterSpec.writeWhole(file(layout), self.pid() + " " + self.startTicks());
    return new PlannedRestart(file(layout));
  }

  /** Returns whether a running process has announced a restart. */
  public static boolean isAnnounced(Layout layout) {
    try {
      String[] words = Files.readString(file(layout)).split(" ");
      return words.length == 2
          && new ProcessIdentity(Long.parseLong(words[0]), Long.parseLong(words[1])).isAlive();
    } catch (IOException | NumberFormatException absent) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
  }
}
