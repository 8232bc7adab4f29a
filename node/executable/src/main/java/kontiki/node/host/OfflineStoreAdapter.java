package kontiki.node.host;

import java.io.IOException;
import java.nio.file.Path;
import kontiki.kvstore.cli.snapshot.KvHistoryHash;
import kontiki.kvstore.cli.snapshot.OfflineStore;
import kontiki.kvstore.mvcc.Checksum;
import kontiki.kvstore.server.OfflineMaintenance;

/** Lets the kv commands access a stopped member's data directory through the server's classes. */
final class OfflineStoreAdapter implements OfflineStore {
  @Override
  public boolean isDataDirectory(Path directory) {
    return OfflineMaintenance.isDataDirectory(directory);
  }

  @Override
  public KvHistoryHash hash(Path dataDirectory, long revision) throws IOException {
    Checksum checksum = OfflineMaintenance.checksum(dataDirectory, revision);
    return new KvHistoryHash(
        checksum.history(),
        checksum.revision(),
        checksum.compactRevision() > 0 ? checksum.compactRevision() : -1);
  }

  @Override
  public void defragment(Path dataDirectory) throws IOException {
    OfflineMaintenance.defragment(dataDirectory);
  }
}
