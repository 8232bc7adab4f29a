package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import kontiki.base.cli.BackupRecord;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/** Keeps a control plane's {@link BackupRecord} equal to the {@link BackupStatus}. Stateless. */
public record LastBackupFile(ClusterDataDirLayout layout) {
  public void update(ClusterApi api) throws IOException {
    String text = new BackupStatus(api).data().string("last-success", "");
    long second = text.matches("\\d{1,12}") ? Long.parseLong(text) : 0;
    // A backup file does not become a full backup when a destination is configured later.
    if (BackupRecord.read(layout.root()).filter(old -> old.epochSecond() == second).isEmpty()) {
      boolean isFull =
          new BackupSettingsSecret(new LocalHost(), layout, api).read().destination() != null;
      try (WorkDirectory _ = WorkDirectory.lock(layout, "record")) {
        new BackupRecord(second, isFull).write(layout.root());
      }
    }
  }
}
