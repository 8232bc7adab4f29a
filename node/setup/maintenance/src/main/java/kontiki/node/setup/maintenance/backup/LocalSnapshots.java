package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.base.Release;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.upgrade.UpgradeSnapshotFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterSpec;

/**
 * The snapshots that a control plane keeps on its own disk. Each is a backup file without a
 * passphrase: it has no key that is not also next to it. Stateless.
 */
public record LocalSnapshots(ClusterSpec spec) {
  private static final String SUFFIX = ".snapshot";

  /** A snapshot file. */
  public record Snapshot(String id, Path file, long bytes) {}

  private Path directory() {
    return spec.layout().backups().resolve("snapshots");
  }

  /** Returns the snapshots from before upgrades. They expire by age, and not by rotation. */
  public UpgradeSnapshotFiles beforeUpgrades() {
    return new UpgradeSnapshotFiles(directory(), SUFFIX);
  }

  /** Returns the scheduled and manual snapshots, oldest first. */
  public List<Snapshot> list() throws IOException {
    List<Snapshot> snapshots = new ArrayList<>();
    for (Path file : DirectoryTrees.list(directory())) {
      String id = String.valueOf(file.getFileName()).replace(SUFFIX, "");
      if (BackupIds.isValid(id) && file.toString().endsWith(SUFFIX)) {
        snapshots.add(new Snapshot(id, file, Files.size(file)));
      }
    }
    return snapshots;
  }

  /** Takes a snapshot, and then deletes the oldest that exceed the number or the budget. */
  public Path take(BackupSettings settings) throws IOException, InterruptedException {
    try (WorkDirectory _ = WorkDirectory.lock(spec.layout(), "snapshot")) {
      prepareDirectory();
      String id = BackupIds.next(list().stream().map(Snapshot::id).toList(), Instant.now());
      Path file = directory().resolve(id + SUFFIX);
      ClusterBackup.write(spec, spec.etcdEndpoints(), file, new char[0]);
      for (Snapshot old :
          expired(list(), settings.snapshots().keep(), settings.snapshotBudgetBytes())) {
        Files.delete(old.file());
      }
      return file;
    }
  }

  /** Takes the snapshot for the upgrade to this release, unless that has just been done. */
  public Path takeBeforeUpgrade(ClusterBackup.SnapshotSource source)
      throws IOException, InterruptedException {
    try (WorkDirectory _ = WorkDirectory.lock(spec.layout(), "snapshot")) {
      prepareDirectory();
      return beforeUpgrades()
          .ensure(
              Release.current(),
              Instant.now(),
              file -> ClusterBackup.write(spec, source, file, new char[0]));
    }
  }

  /** Deletes what an interrupted snapshot has left. */
  private void prepareDirectory() throws IOException {
    for (Path file : DirectoryTrees.list(Files.createDirectories(directory()))) {
      if (file.toString().endsWith(SUFFIX + ".part")) {
        Files.delete(file);
      }
    }
    DurableFiles.sync(spec.layout().backups());
  }

  /** Returns the snapshots to delete. The newest always stays. */
  static List<Snapshot> expired(List<Snapshot> oldestFirst, int keep, long budgetBytes) {
    long total = oldestFirst.stream().mapToLong(Snapshot::bytes).sum();
    int count = 0;
    while (count < oldestFirst.size() - 1
        && (oldestFirst.size() - count > keep || total > budgetBytes)) {
      total -= oldestFirst.get(count++).bytes();
    }
    return oldestFirst.subList(0, count);
  }
}
