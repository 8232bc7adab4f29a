package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.server.auth.PasswordHasher;
import kontiki.kvstore.server.membership.ForcedClusterRecovery;
import kontiki.kvstore.server.takeover.EtcdDataMigration;

/**
 * Checks the data directory before startup and migrates any etcd data in it, so that existing data
 * is never silently ignored.
 */
final class DataDirectoryPreflight {
  private static final String MEMBER = "member";

  private DataDirectoryPreflight() {}

  /**
   * Migrates etcd's data if this store has no data in the directory yet.
   *
   * @throws EtcdMemberStartException if the directory does not belong to this store and cannot be
   *     migrated
   */
  static void checkAndMigrate(EtcdConfig config) throws IOException {
    Path root = config.storage().dataDirectory();
    if (!Files.exists(root)) {
      return;
    }
    requireDataDirectory(root);
    DataDirectory.rejectUnfinishedRestore(root);
    new MemberRelease(root).record().requireReadable(root);
    Path wal = EtcdDataMigration.walDirectory(root, config.storage().walDirectory());
    if (!EtcdDataMigration.isNeeded(root, wal)) {
      return;
    }
    try (FileChannel lock = DataDirectory.lock(root)) {
      if (lock.isOpen() && EtcdDataMigration.isNeeded(root, wal)) {
        new EtcdDataMigration(
                root,
                wal,
                new EtcdDataMigration.Settings(
                    new PasswordHasher(config.services().auth().bcryptCost()),
                    config.minLeaseTtlSeconds()))
            .run(
                config.cluster().membership().forceNewCluster()
                    || ForcedClusterRecovery.isPending(root.resolve(MEMBER)));
      }
    }
  }

  /** Rejects likely path mistakes: an empty store in the wrong place looks like total data loss. */
  private static void requireDataDirectory(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new EtcdMemberStartException(
          ("--data-dir %s is a file, not a directory. If it is a snapshot, restore it with:"
                  + " kontiki kv snapshot restore %s")
              .formatted(root, root));
    }
    if (Files.exists(root.resolve(MEMBER))) {
      return;
    }
    List<Path> nested = dataDirectoriesIn(root);
    if (!nested.isEmpty()) {
      throw new EtcdMemberStartException(
          "--data-dir " + root + " contains data directories: specify one of " + joinPaths(nested));
    }
    if (Files.isDirectory(root.resolve("wal")) && Files.isDirectory(root.resolve("snap"))) {
      throw new EtcdMemberStartException(
          "--data-dir %s is the %s/ subdirectory of an etcd data directory: specify its parent"
              .formatted(root, MEMBER));
    }
  }

  private static List<Path> dataDirectoriesIn(Path root) throws IOException {
    try (Stream<Path> content = Files.list(root)) {
      return content
          .filter(directory -> Files.isDirectory(directory.resolve(MEMBER)))
          .sorted()
          .toList();
    }
  }

  private static String joinPaths(List<Path> paths) {
    return paths.stream().map(Path::toString).collect(Collectors.joining(", "));
  }
}
