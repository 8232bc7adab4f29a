package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The files that mark a data directory as the target of a restore. One says that the directory is
 * Kontiki's although it has no spec yet. The other exists while the datastore, keys and spec may
 * not belong together, and keeps the cluster from starting.
 */
public record RestoreMarker(ClusterDataDirLayout layout) {

  /**
   * A restore that has begun to change the data directory.
   *
   * @param backup the ID of the full backup; empty for any other source
   * @param replaced the ID of the {@link ReplacedState}; empty if the host had no data
   */
  public record Unfinished(String backup, String replaced) {}

  private Path unfinishedFile() {
    return layout.root().resolve("restore-unfinished");
  }

  public Optional<Unfinished> unfinished() throws IOException {
    if (Files.notExists(unfinishedFile())) {
      return Optional.empty();
    }
    JsonObject json = Json.parseObject(Files.readAllBytes(unfinishedFile()));
    return Optional.of(
        new Unfinished(json.stringOrEmpty("backup"), json.stringOrEmpty("replaced")));
  }

  /** Throws if the cluster could start with an empty datastore, or with the wrong keys. */
  public void requireFinished() throws IOException {
    if (unfinished().isPresent()) {
      throw new IOException(
          "a restore into %s was interrupted, so its data is incomplete: run the same '%s backup restore' again"
              .formatted(layout.root(), ProgramName.NAME));
    }
  }

  /** Marks the directory before any temporary file is written to it. */
  public void create() throws IOException {
    Files.createDirectories(layout.root());
    if (Files.notExists(layout.restoreMarker())) {
      Files.createFile(layout.restoreMarker());
    }
  }

  /** Call this before the first change. */
  void begin(Unfinished restore) throws IOException {
    DurableFiles.write(
        unfinishedFile(),
        Json.write(JsonObject.of("backup", restore.backup(), "replaced", restore.replaced())));
    PrivateFiles.write(layout.restoreMarker(), "begun");
  }

  /** Lets the cluster start. */
  void finish() throws IOException {
    Files.deleteIfExists(unfinishedFile());
    DurableFiles.sync(layout.root());
  }

  /** Undoes {@link #create}, unless the directory has restored files but no spec yet. */
  public void release() throws IOException {
    if (Files.exists(layout.spec())) {
      Files.deleteIfExists(layout.restoreMarker());
    } else if (unfinished().isEmpty() && PrivateFiles.readText(layout.restoreMarker()).isEmpty()) {
      Files.deleteIfExists(layout.backups().resolve("restore.lock"));
      DirectoryTrees.deleteIfEmpty(layout.backups());
      Files.deleteIfExists(layout.restoreMarker());
    }
  }
}
