package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.files.DurableFiles;
import kontiki.base.text.Units;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * A control plane's copy of the time of the last successful backup. A command that deletes the
 * cluster shows that time, and must know it also when the cluster is stopped. Stateless.
 */
public record LastBackupFile(ClusterDataDirLayout layout) {
  private static final String NAME = "last-backup.json";

  /** Copies the time from the {@linkplain BackupStatus status}, if it has changed. */
  public void update(ClusterApi api) throws IOException {
    String seconds = new BackupStatus(api).data().string("last-success", "");
    JsonObject json = JsonObject.of("isFull", BackupSettings.read(api).destination() != null);
    json.put("seconds", seconds.matches("\\d{1,12}") ? Long.parseLong(seconds) : 0L);
    JsonObject known = stored();
    // A backup file does not become a full backup when a destination is configured later.
    if (known.isEmpty() || known.integer("seconds", 0) != json.integer("seconds", 0)) {
      try (WorkDirectory _ = WorkDirectory.lock(layout, "last-backup")) {
        DurableFiles.write(layout.backups().resolve(NAME), Json.write(json));
      }
    }
  }

  public LastBackup read(Instant now) throws IOException {
    JsonObject json = stored();
    if (json.isEmpty()) {
      return new LastBackup.Absent("none that this host knows of");
    } else if (json.integer("seconds", 0) == 0) {
      return LastBackup.NONE;
    }
    Instant time = Instant.ofEpochSecond(json.integer("seconds", 0));
    return json.bool("isFull")
        ? new LastBackup.Taken(time)
        : new LastBackup.Absent(
            "%s ago, to a backup file, which has no volumes"
                .formatted(Units.formatAge(Duration.between(time, now))));
  }

  /** A damaged file counts as missing, and the next update replaces it. */
  private JsonObject stored() throws IOException {
    Path file = layout.backups().resolve(NAME);
    try {
      return Files.exists(file) ? Json.parseObject(Files.readAllBytes(file)) : new JsonObject();
    } catch (TreeSyntaxException damaged) {
      return new JsonObject();
    }
  }
}
