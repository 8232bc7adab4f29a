package kontiki.kvstore.server;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import kontiki.kvstore.api.upgrade.MemberRelease;
import kontiki.kvstore.mvcc.Checksum;
import kontiki.kvstore.mvcc.Compactor;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.RocksEngine;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.raft.storage.MemberDbDirectories;

/**
 * Operations on the data directory of a stopped member, which is locked while they run. They see
 * only the storage engine's data: entries that a killed member has only in its raft log are applied
 * at its next start.
 */
public final class OfflineMaintenance {
  private static final int COMPACTION_RECORDS = 10_000;
  private static final String MEMBER = "member";

  private OfflineMaintenance() {}

  /** Returns whether the directory is a data directory of this store. */
  public static boolean isDataDirectory(Path directory) {
    return MemberDbDirectories.exist(directory.resolve(MEMBER));
  }

  /**
   * Computes the checksum of the member's data.
   *
   * @param revision the last revision to include; 0 for the latest
   * @throws EtcdMemberStartException if the member is running or the directory has no member
   * @throws kontiki.kvstore.mvcc.RefusedException if the revision is compacted or in the future
   */
  public static Checksum checksum(Path directory, long revision) throws IOException {
    return withEngine(
        directory,
        engine -> {
          try (MvccStore store = new MvccStore(engine, new HeaderIds(0, 0));
              StoreView view = store.view()) {
            Checksum data = view.checksum(revision <= 0 ? view.state().revision() : revision);
            // Use the same hash as a running member, which may also account for compacted data.
            return new Checksum(
                data.revision(), data.compactRevision(), view.hashKv(revision), data.keys());
          }
        });
  }

  /**
   * Removes compacted versions and reclaims the space of removed and overwritten data.
   *
   * @throws EtcdMemberStartException if the member is running or the directory has no member
   */
  public static void defragment(Path directory) throws IOException {
    var _ =
        withEngine(
            directory,
            engine -> {
              Compactor compactor = new Compactor(engine);
              boolean done = false;
              while (!done) {
                done = compactor.step(COMPACTION_RECORDS);
              }
              engine.reclaim();
              return compactor.removed();
            });
  }

  private static <T> T withEngine(Path directory, Function<RocksEngine, T> work)
      throws IOException {
    DataDirectory.rejectUnfinishedRestore(directory);
    new MemberRelease(directory).record().requireReadable(directory);
    if (!isDataDirectory(directory)) {
      throw new EtcdMemberStartException(
          "%s is not the data directory of a member (no %s)"
              .formatted(directory, directory.resolve(MEMBER).resolve("db")));
    }
    try (var lock = DataDirectory.lock(directory);
        RocksEngine engine =
            RocksEngine.open(
                MemberDbDirectories.newest(directory.resolve(MEMBER)), RocksSettings.DEFAULT)) {
      if (!lock.isOpen()) {
        throw new IllegalStateException(directory + " is not locked");
      }
      return work.apply(engine);
    }
  }
}
