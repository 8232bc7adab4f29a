package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import kontiki.node.setup.host.processes.ProcessIdentity;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * A marker file that announces a planned restart of this host's control plane, so that the
 * supervisor redirects clients to other API servers first. It is valid until it is closed or the
 * announcing process exits.
 */
public final class PlannedRestartMarker implements AutoCloseable {
  private final Path file;

  private PlannedRestartMarker(Path file) {
    this.file = file;
  }

  private static Path file(ClusterDataDirLayout layout) {
    return layout.run().resolve("planned-restart");
  }

  /** Writes the marker. */
  public static PlannedRestartMarker announce(ClusterDataDirLayout layout) throws IOException {
    ProcessIdentity self = ProcessIdentity.current();
    ClusterSpec.writeAtomically(file(layout), self.pid() + " " + self.startTicks());
    return new PlannedRestartMarker(file(layout));
  }

  /** Returns whether a running process has announced a restart. */
  public static boolean isAnnounced(ClusterDataDirLayout layout) {
    try {
      String[] fields = Files.readString(file(layout)).split(" ");
      return fields.length == 2
          && new ProcessIdentity(Long.parseLong(fields[0]), Long.parseLong(fields[1])).isAlive();
    } catch (IOException | NumberFormatException absent) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(file);
  }
}
