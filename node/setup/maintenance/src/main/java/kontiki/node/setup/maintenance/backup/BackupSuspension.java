package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.node.setup.host.system.Host;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * Keeps a restored cluster from taking scheduled backups, and from deleting any. Its settings are
 * old, and the original may still be running.
 *
 * <p>A restore leaves a file before the cluster can start. Whatever reads the status for a backup
 * on that host first moves the suspension there, where all control planes see it. Stateless.
 */
public final class BackupSuspension {
  private BackupSuspension() {}

  private static Path file(ClusterDataDirLayout layout) {
    return layout.backups().resolve("suspended");
  }

  /** Call this before the restored datastore is in place. */
  public static void begin(Host host, ClusterDataDirLayout layout, String backup)
      throws IOException {
    host.createDirectory(layout.backups());
    host.write(file(layout), backup.getBytes(StandardCharsets.UTF_8));
  }

  public static void publish(Host host, ClusterDataDirLayout layout, ClusterApi api)
      throws IOException {
    Optional<byte[]> backup = host.read(file(layout));
    if (backup.isPresent()) {
      if (new BackupSettingsSecret(host, layout, api).read().destination() != null) {
        new BackupStatus(api).suspend(new String(backup.get(), StandardCharsets.UTF_8));
      }
      host.delete(file(layout));
    }
  }
}
