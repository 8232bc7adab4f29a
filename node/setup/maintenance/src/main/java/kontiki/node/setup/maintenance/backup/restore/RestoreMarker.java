package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * The file that marks a data directory as the target of an unfinished restore. It names the backup
 * once any of its data is in place, so that a repeat does not mix two backups.
 */
public record RestoreMarker(ClusterDataDirLayout layout) {

  /** Returns the ID of the backup whose restore was interrupted. */
  public Optional<String> backup() throws IOException {
    return Optional.of(PrivateFiles.readText(layout.restoreMarker())).filter(id -> !id.isEmpty());
  }

  /** Marks the directory before any temporary file is written to it. */
  public void create() throws IOException {
    Files.createDirectories(layout.root());
    if (Files.notExists(layout.restoreMarker())) {
      Files.createFile(layout.restoreMarker());
    }
  }

  void begin(BackupSource source) throws IOException {
    Optional<String> other = backup().filter(id -> !id.equals(source.id()));
    if (other.isPresent()) {
      throw new IOException(
          "%s has a partial restore of %s: restore that backup, or delete the directory"
              .formatted(layout.root(), other.get()));
    }
    PrivateFiles.write(layout.restoreMarker(), source.id());
  }

  /** Removes what {@link #create} added, if the restore failed before it began. */
  public void removeIfUnused() throws IOException {
    if (backup().isEmpty() && Files.deleteIfExists(layout.restoreMarker())) {
      if (Files.notExists(layout.spec())) {
        DirectoryTrees.delete(layout.backups());
      }
    }
  }

  void finish() throws IOException {
    Files.deleteIfExists(layout.restoreMarker());
  }
}
