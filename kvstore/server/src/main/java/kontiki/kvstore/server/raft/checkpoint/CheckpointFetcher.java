package kontiki.kvstore.server.raft.checkpoint;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.server.raft.PeerMessage;
import kontiki.kvstore.server.raft.storage.DiskSpace;

/**
 * Downloads a checkpoint from another member in chunks. A chunk whose response is lost is retried,
 * so a broken connection does not restart a large transfer. Blocks the calling thread.
 */
public final class CheckpointFetcher {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final long CHUNK_TIMEOUT_SECONDS = 30;
  private static final long RETRY_MILLIS = 200;

  /** Long enough to outlast a stall on a busy host, short enough to give up on a dead member. */
  private static final long RETRY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long NOTIFY_INTERVAL_NANOS =
      SnapshotCatchUpTracker.INACTIVITY_TIMEOUT.toNanos() / 3;

  /** Sends a request to a member. The future fails if there is no response. */
  @FunctionalInterface
  public interface PeerRequester {
    CompletableFuture<ByteBuffer> request(long member, PeerMessage message);
  }

  private final PeerRequester peers;
  private final long leader;
  private final List<Long> others;
  private final BooleanSupplier hasNewLeader;
  private long lastNotifiedNanos;
  private long syncNanos;

  /**
   * @param leader the member to fetch from
   * @param others the members that may be the leader when this member resumes log replication
   * @param hasNewLeader whether another member has become the leader
   */
  public CheckpointFetcher(
      PeerRequester peers, long leader, List<Long> others, BooleanSupplier hasNewLeader) {
    this.peers = peers;
    this.leader = leader;
    this.others = others;
    this.hasNewLeader = hasNewLeader;
  }

  /** The checkpoint does not fit on this member's disk. */
  public static final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    NoSpaceException(long neededBytes, long availableBytes) {
      super("it needs " + neededBytes + " bytes, and the disk has " + availableBytes + " to spare");
    }
  }

  /**
   * Downloads the checkpoint into the empty {@code directory}.
   *
   * @throws NoSpaceException before it writes anything, if that would fill the disk
   */
  public void fetchInto(Path directory) throws IOException, InterruptedException {
    notifyOthers(false);
    CheckpointManifest manifest =
        CheckpointManifest.decode(request(new PeerMessage.CheckpointOpen()));
    long needed = manifest.files().stream().mapToLong(CheckpointManifest.File::size).sum();
    long available = Math.max(0, DiskSpace.of(Files.getFileStore(directory)).availableBytes());
    if (needed > available) {
      request(new PeerMessage.CheckpointClose(manifest.id()));
      throw new NoSpaceException(needed, available);
    }
    for (int i = 0; i < manifest.files().size(); i++) {
      copy(manifest, i, directory.resolve(manifest.files().get(i).name()));
    }
    DurableFiles.sync(directory);
    request(new PeerMessage.CheckpointClose(manifest.id()));
    notifyOthers(true);
  }

  /** Returns the time spent syncing the downloaded files. */
  long syncNanos() {
    return syncNanos;
  }

  private void copy(CheckpointManifest manifest, int number, Path target)
      throws IOException, InterruptedException {
    long size = manifest.files().get(number).size();
    try (FileChannel out =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long offset = 0;
      while (offset < size) {
        ByteBuffer chunk =
            request(new PeerMessage.CheckpointRead(manifest.id(), number, offset, CHUNK_BYTES));
        if (!chunk.hasRemaining()) {
          throw new IOException(
              "the leader's file "
                  + target.getFileName()
                  + " is truncated at byte "
                  + offset
                  + " of "
                  + size);
        }
        offset += chunk.remaining();
        while (chunk.hasRemaining()) {
          out.write(chunk);
        }
      }
      long startNanos = System.nanoTime();
      out.force(true);
      syncNanos += System.nanoTime() - startNanos;
    }
  }

  private ByteBuffer request(PeerMessage message) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    while (true) {
      if (System.nanoTime() - lastNotifiedNanos > NOTIFY_INTERVAL_NANOS) {
        notifyOthers(false);
      }
      try {
        return peers.request(leader, message).get(CHUNK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        // Ratis rejects entries during a fetch, and a new leader may need this member for a quorum.
        boolean lost =
            e.getCause() instanceof ClosedChannelException
                || (e.getCause() instanceof ConnectException && !hasNewLeader.getAsBoolean());
        if (!lost || System.nanoTime() - startNanos > RETRY_TIMEOUT_NANOS) {
          throw new IOException("the checkpoint request to the leader failed", e.getCause());
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      } catch (TimeoutException e) {
        throw new IOException("the checkpoint request to the leader timed out", e);
      }
    }
  }

  /**
   * Asks the other members to retain their logs. Best effort: a member that misses the request
   * compacts its log as usual.
   */
  private void notifyOthers(boolean done) {
    lastNotifiedNanos = System.nanoTime();
    for (long other : others) {
      var _ = peers.request(other, new PeerMessage.FetchingSnapshot(done));
    }
  }
}
