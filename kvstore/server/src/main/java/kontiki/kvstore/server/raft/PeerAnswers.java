package kontiki.kvstore.server.raft;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import kontiki.kvstore.mvcc.Entry;
import kontiki.kvstore.server.failpoint.Failpoint;
import kontiki.kvstore.server.failpoint.Failpoints;

/**
 * Handles non-Raft requests from other members ({@link PeerMessage}). Never blocks the caller.
 * Thread-safe.
 */
final class PeerAnswers implements BiFunction<Long, ByteBuffer, CompletableFuture<byte[]>> {
  private final RaftNode node;
  private final Checkpoints checkpoints;
  private final Latecomers latecomers;
  private final Function<PeerMessage, byte[]> questions;
  private final Forwards forwards = new Forwards();

  /**
   * @param questions handles lease, membership and checksum requests; may block
   */
  PeerAnswers(
      RaftNode node,
      Checkpoints checkpoints,
      Latecomers latecomers,
      Function<PeerMessage, byte[]> questions) {
    this.node = node;
    this.checkpoints = checkpoints;
    this.latecomers = latecomers;
    this.questions = questions;
  }

  /**
   * @param asker the sender's member ID, or 0 if it has none yet
   */
  @Override
  public CompletableFuture<byte[]> apply(Long asker, ByteBuffer question) {
    return answer(asker, PeerMessage.decode(question));
  }

  private CompletableFuture<byte[]> answer(long asker, PeerMessage message) {
    return switch (message) {
      case PeerMessage.Forward forward -> {
        node.awaitedBy(asker);
        byte[] entry = new byte[forward.entry().remaining()];
        forward.entry().get(entry);
        Entry.Origin origin = Entry.originOf(UnsafeByteOperations.unsafeWrap(entry));
        yield forwards
            .accept(origin, () -> node.append(entry, forward.term()))
            .thenApply(fate -> new byte[] {fate.code()});
      }
      case PeerMessage.Term _ -> CompletableFuture.completedFuture(number(node.role().term()));
      case PeerMessage.Confirm _ -> {
        node.awaitedBy(asker);
        yield node.reads().confirmed().thenApply(PeerAnswers::number);
      }
      case PeerMessage.Listening _ -> {
        node.awaitedBy(asker);
        yield CompletableFuture.completedFuture(new byte[0]);
      }
      case PeerMessage.Refused asked ->
          blocking(() -> new byte[] {(byte) (node.refuses(asked.member()) ? 1 : 0)});
      case PeerMessage.Applied _ ->
          CompletableFuture.completedFuture(number(node.store().state().appliedIndex()));
      case PeerMessage.LeaseRenew _,
          PeerMessage.LeaseRemaining _,
          PeerMessage.Standing _,
          PeerMessage.ChangeMembers _,
          PeerMessage.DataChecksum _ ->
          blocking(() -> questions.apply(message));
      case PeerMessage.Fetching fetching -> {
        latecomers.heard(asker, fetching.done());
        yield CompletableFuture.completedFuture(new byte[0]);
      }
      case PeerMessage.CheckpointOpen _ -> {
        latecomers.heard(asker, false);
        yield blocking(() -> checkpoints.open(asker, node.store()).encode());
      }
      case PeerMessage.CheckpointRead read -> {
        latecomers.heard(asker, false);
        yield blocking(() -> checkpoints.read(read));
      }
      case PeerMessage.CheckpointClose _ ->
          blocking(() -> {
            Failpoints.pass(Failpoint.SNAP_AFTER_SEND);
            latecomers.heard(asker, true);
            checkpoints.close(asker);
            return new byte[0];
          });
    };
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  @FunctionalInterface
  interface Blocking<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs blocking work on the background executor. */
  <T> CompletableFuture<T> blocking(Blocking<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.run();
          } catch (IOException e) {
            throw new CompletionException(e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
          }
        },
        node.background());
  }
}
