package kontiki.kvstore.server;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.MvccStore;
import kontiki.kvstore.mvcc.StoreView;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.raft.RaftGroupIds;
import kontiki.kvstore.server.raft.storage.LogWatermark;
import kontiki.kvstore.server.raft.storage.StoppedMemberCopy;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import kontiki.kvstore.server.snapshot.EtcdSnapshotWriter;

/**
 * Saves the data of a stopped member as an etcd snapshot, with the entries that it has only in its
 * raft log, whether or not they were committed. It works on a copy, so the member is unchanged.
 * Stateless.
 */
public final class StoppedMemberSnapshot {
  private static final String MEMBER = "member";

  private StoppedMemberSnapshot() {}

  /** Returns the ID of the cluster that a data directory belongs to, or empty if it has none. */
  public static OptionalLong clusterId(Path directory) throws IOException {
    Path file = directory.resolve(MEMBER).resolve("identity");
    if (Files.notExists(file)) {
      return OptionalLong.empty();
    }
    return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
        .filter(line -> line.matches("cluster=[0-9a-f]{1,16}"))
        .mapToLong(line -> Long.parseUnsignedLong(line.substring(line.indexOf('=') + 1), 16))
        .findFirst();
  }

  /**
   * Writes the snapshot.
   *
   * @param file must not exist
   * @throws IOException if the member is running, or its files are missing or damaged
   */
  public static void save(Path directory, Path file) throws IOException {
    OptionalLong clusterId = clusterId(directory);
    if (clusterId.isEmpty() || !OfflineMaintenance.isDataDirectory(directory)) {
      throw new IOException(directory + " is not the data directory of a member");
    }
    try {
      DataDirectory.rejectUnfinishedRestore(directory);
      try (FileChannel _ = DataDirectory.lock(directory)) {
        write(directory.resolve(MEMBER), clusterId.getAsLong(), file);
      }
      // A saved snapshot ends with the digest of its pages.
      byte[] digest = MoreFiles.asByteSource(file).hash(Hashing.sha256()).asBytes();
      Files.write(file, digest, StandardOpenOption.APPEND);
    } catch (RuntimeException failed) {
      // RocksDB and the raft log report damage with several unchecked exceptions.
      throw new IOException("cannot read " + directory + ": " + failed.getMessage(), failed);
    }
  }

  private static void write(Path member, long clusterId, Path file) throws IOException {
    long group = RaftGroupIds.read(member, clusterId).current();
    Path log = RaftGroupIds.storageDirectory(member, group).resolve("current");
    if (Files.notExists(log)
        && LogWatermark.read(StoreDirectory.watermarkFile(member)) != LogWatermark.NONE) {
      throw new IOException("the raft log of " + member + " is missing");
    }
    try (StoppedMemberCopy copy = new StoppedMemberCopy(member);
        MvccStore store = copy.open(log, RocksSettings.DEFAULT, new HeaderIds(clusterId, 0));
        StoreView view = store.view();
        FileChannel out =
            FileChannel.open(
                file,
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
      EtcdSnapshotWriter.write(view, view.members(), out, _ -> {});
    }
  }
}
