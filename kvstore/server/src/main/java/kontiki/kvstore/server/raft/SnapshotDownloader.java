package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.server.raft.checkpoint.CheckpointFetcher;
import kontiki.kvstore.server.raft.storage.StoreDirectory;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Downloads the leader's state, and leaves nothing on the disk if that fails. */
record SnapshotDownloader(RaftNode node) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownloader.class);

  /** Ratis retries at once, and the leader flushes RocksDB for each attempt. */
  private static final Duration NO_SPACE_DELAY = Duration.ofSeconds(5);

  /** Blocks, and returns the position of the downloaded state. */
  TermIndex download(long leader, StoreDirectory files) throws IOException, InterruptedException {
    long self = node.role().self();
    List<Long> others =
        node.members().view().all().stream().filter(id -> id != leader && id != self).toList();
    Path incoming = files.newIncoming();
    try {
      node.snapshotMetrics()
          .download(
              new CheckpointFetcher(
                  node::request,
                  leader,
                  others,
                  () -> node.role().hasLeader() && node.role().leader() != leader),
              incoming);
    } catch (CheckpointFetcher.NoSpaceException e) {
      LOG.warn("cannot fetch the leader's snapshot, will retry: {}", e.getMessage());
      Thread.sleep(NO_SPACE_DELAY);
      throw e;
    } catch (IOException e) {
      DurableFiles.deleteTree(incoming);
      throw e;
    }
    return files.incomingPosition();
  }
}
