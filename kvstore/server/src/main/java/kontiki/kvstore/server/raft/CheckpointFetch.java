package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Downloads a checkpoint from another member in chunks. A chunk whose response is lost is retried,
 * so a broken connection does not restart a large transfer. Blocks the calling thread.
 */
final class CheckpointFetch {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final long CHUNK_TIMEOUT_SECONDS = 30;
  private static final long AGAIN_MILLIS = 200;

  /**
   * Long enough to outlast a stall on a busy host, but short enough to give up on a dead member.
   */
  private static final long LOST_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long TELL_EVERY_NANOS = Latecomers.PATIENCE.toNanos() / 3;

  /** Sends a request to a member. The future fails if there is no response. */
  @FunctionalInterface
  interface Members {
    CompletableFuture<ByteBuffer> ask(long member, PeerMessage message);
  }

  private final Members members;
  private final long leader;
  private final List<Long> others;
  private long toldNanos;

  /**
   * @param leader the member to fetch from
   * @param others the members that may be the leader when this member resumes log replication
   */
  CheckpointFetch(Members members, long leader, List<Long> others) {
    this.members = members;
    this.leader = leader;
    this.others = others;
  }

  /** Downloads the checkpoint into the empty {@code directory}. */
  void into(Path directory) throws IOException, InterruptedException {
    tellOthers(false);
    CheckpointFiles offer = CheckpointFiles.decode(ask(new PeerMessage.CheckpointOpen()));
    for (int i = 0; i < offer.files().size(); i++) {
      copy(offer, i, directory.resolve(offer.files().get(i).name()));
    }
    Directories.sync(directory);
    ask(new PeerMessage.CheckpointClose(offer.id()));
    tellOthers(true);
  }

  private void copy(CheckpointFiles offer, int number, Path target)
      throws IOException, InterruptedException {
    long size = offer.files().get(number).size();
    try (FileChannel out =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long offset = 0;
      while (offset < size) {
        ByteBuffer chunk =
            ask(new PeerMessage.CheckpointRead(offer.id(), number, offset, CHUNK_BYTES));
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
      out.force(true);
    }
  }

  private ByteBuffer ask(PeerMessage message) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (true) {
      if (System.nanoTime() - toldNanos > TELL_EVERY_NANOS) {
        tellOthers(false);
      }
      try {
        return members.ask(leader, message).get(CHUNK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        boolean lost =
            e.getCause() instanceof ClosedChannelException
                || e.getCause() instanceof ConnectException;
        if (!lost || System.nanoTime() - began > LOST_AFTER_NANOS) {
          throw new IOException("the checkpoint request to the leader failed", e.getCause());
        }
        TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
      } catch (TimeoutException e) {
        throw new IOException("the checkpoint request to the leader timed out", e);
      }
    }
  }

  /**
   * Asks the other members to retain their logs. Best effort: a member that misses the request, or
   * runs an older release, compacts its log as usual.
   */
  private void tellOthers(boolean done) {
    toldNanos = System.nanoTime();
    for (long other : others) {
      var unused = members.ask(other, new PeerMessage.Fetching(done));
    }
  }
}
