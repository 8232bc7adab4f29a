package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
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
final class StagingDirectory implements AutoCloseable {
  private final ClusterDataDirLayout layout;
  private final Path path;
  private final FileChannel lock;

  /**
   * Throws if the data directory has a cluster, files of another origin, or a running migration.
   */
  StagingDirectory(ClusterDataDirLayout layout) throws IOException {
    this.layout = layout;
    this.path = layout.root().resolve("migration");
    Path lockFile = path.resolve("kontiki.lock");
    requireNoCluster();
    if (!Files.exists(lockFile)) {
      ClusterLocator.checkDataDirectory(layout.root());
      if (Files.exists(layout.pki())) {
        throw new IOException(
            layout.pki() + " already exists: move it away, because the cluster keeps kubeadm's CA");
      }
    }
    Files.createDirectories(path);
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
    this.lock = LockFiles.open(lockFile);
    try {
      if (lock.tryLock() == null) {
        throw new IOException("another migration into " + layout.root() + " is running");
      }
      requireNoCluster();
      DirectoryTrees.deleteAllExcept(lockFile, path);
      deleteResults();
    } catch (IOException failure) {
      lock.close();
      throw failure;
    }
  }

  private void requireNoCluster() throws IOException {
    Optional<ClusterSpec> existing = ClusterSpec.read(layout.spec());
    if (existing.isPresent()) {
      throw new IOException(
          "there is already a cluster in %s. If an earlier migration created it, start it with '%s init'. To migrate again, start over: %s"
              .formatted(layout.root(), ProgramName.NAME, existing.get().teardownAdvice()));
    }
  }

  Path path() {
    return path;
  }

  /** Completes the migration by writing the spec. */
  void commit(ClusterSpec cluster) throws IOException {
    Path staged = path.resolve("cluster.json");
    cluster.write(staged);
    DurableFiles.write(layout.spec(), Files.readAllBytes(staged));
  }

  private void deleteResults() throws IOException {
    DirectoryTrees.delete(layout.pki());
    DirectoryTrees.delete(layout.root().resolve("store"));
  }

  /** Deletes the temporary files, and everything else that was written if there was no commit. */
  @Override
  public void close() throws IOException {
    try (lock) {
      if (!Files.exists(layout.spec())) {
        deleteResults();
      }
      DirectoryTrees.delete(path);
    }
  }
}
