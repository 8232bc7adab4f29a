package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import kontiki.base.cli.Step;
import kontiki.base.files.DurableFiles;
import kontiki.base.files.LockFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.supervisor.ClusterLocator;

/**
 * The temporary files of a migration, inside the data directory. While its lock file exists without
 * a cluster spec, other commands refuse the data directory, and the next migration starts over.
 */
public record StagingDirectory(ClusterDataDirLayout layout) {
  Path path() {
    return layout.root().resolve("migration");
  }

  private Path lockFile() {
    return path().resolve("kontiki.lock");
  }

  /** Returns whether a migration is running or was interrupted. */
  public boolean exists() throws IOException {
    return Files.exists(lockFile())
        || (Files.isDirectory(path()) && DirectoryTrees.isEmpty(path()));
  }

  /** Throws if the data directory has a cluster, or files of another origin. */
  void check() throws IOException {
    Optional<ClusterSpec> existing = ClusterSpec.read(layout.spec());
    if (existing.isPresent()) {
      throw new IOException(
          "there is already a cluster in %s. If an earlier migration created it, start it with '%s init'. To migrate again, start over: %s"
              .formatted(layout.root(), ProgramName.NAME, existing.get().teardownAdvice()));
    }
    if (!Files.exists(lockFile())) {
      ClusterLocator.checkDataDirectory(layout.root());
      if (Files.exists(layout.pki())) {
        throw new IOException(
            layout.pki() + " already exists: move it away, because the cluster keeps kubeadm's CA");
      }
    }
  }

  /** Creates or empties the directory, and returns its lock. Throws if a migration is running. */
  FileChannel open() throws IOException {
    Files.createDirectories(path());
    Files.setPosixFilePermissions(path(), PosixFilePermissions.fromString("rwx------"));
    FileChannel lock = LockFiles.open(lockFile());
    try {
      if (lock.tryLock() == null) {
        throw new IOException("another migration into " + layout.root() + " is running");
      }
      DurableFiles.sync(path());
      empty();
      return lock;
    } catch (IOException failure) {
      lock.close();
      throw failure;
    }
  }

  /** Also deletes what was written to the data directory, unless the spec has completed it. */
  private void empty() throws IOException {
    DirectoryTrees.deleteAllExcept(lockFile(), path());
    if (!Files.exists(layout.spec()) && Files.exists(lockFile())) {
      DirectoryTrees.delete(layout.pki());
      DirectoryTrees.delete(layout.root().resolve("store"));
      Files.deleteIfExists(DurableFiles.temporary(layout.spec()));
    }
  }

  /** The caller holds the lock. */
  void close() throws IOException {
    empty();
    DirectoryTrees.delete(path());
  }

  /** Returns the step that cleans up after an interrupted migration. */
  public Step delete() {
    return new Step(
        "delete-migration-files",
        "Delete %s, and the keys and objects of an incomplete migration.".formatted(path()),
        () -> {
          if (Files.exists(lockFile())) {
            try (FileChannel _ = open()) {
              close();
            }
          }
          DirectoryTrees.deleteIfEmpty(path());
          DirectoryTrees.deleteIfEmpty(layout.root());
        });
  }
}
