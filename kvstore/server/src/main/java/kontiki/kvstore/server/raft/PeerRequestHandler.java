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
import kontiki.kvstore.server.raft.checkpoint.CheckpointProvider;
import kontiki.kvstore.server.raft.checkpoint.SnapshotCatchUpTracker;
import kontiki.kvstore.server.raft.proposal.ProposalDeduplicator;

/** Handles non-Raft requests ({@link PeerMessage}). Never blocks the caller. Thread-safe. */
final class PeerRequestHandler implements BiFunction<Long, ByteBuffer, CompletableFuture<byte[]>> {
  private final RaftNode node;
  private final CheckpointProvider checkpoints;
  private final SnapshotCatchUpTracker catchUpTracker;
  private final Function<PeerMessage, byte[]> delegate;
  private final ProposalDeduplicator deduplicator = new ProposalDeduplicator();

  /**
   * @param delegate handles lease, membership and checksum requests; may block
   */
  PeerRequestHandler(
      RaftNode node,
      CheckpointProvider checkpoints,
      SnapshotCatchUpTracker catchUpTracker,
      Function<PeerMessage, byte[]> delegate) {
    this.node = node;
    this.checkpoints = checkpoints;
    this.catchUpTracker = catchUpTracker;
    this.delegate = delegate;
  }

  /**
   * @param sender the sender's member ID, or 0 if it has none yet
   */
  @Override
  public CompletableFuture<byte[]> apply(Long sender, ByteBuffer request) {
    return dispatch(sender, PeerMessage.decode(request));
  }

  private CompletableFuture<byte[]> dispatch(long sender, PeerMessage message) {
    return switch (message) {
      case PeerMessage.Forward forward -> {
        node.markAwaitedBy(sender);
        byte[] entry = new byte[forward.entry().remaining()];
        forward.entry().get(entry);
        Entry.Origin origin = Entry.originOf(UnsafeByteOperations.unsafeWrap(entry));
        yield deduplicator
            .accept(node.role(), origin, () -> node.append(entry, forward.term()))
            .thenApply(result -> new byte[] {result.code()});
      }
      case PeerMessage.GetTerm _ ->
          CompletableFuture.completedFuture(encodeLong(node.role().term()));
      case PeerMessage.GetReadIndex _ -> {
        node.markAwaitedBy(sender);
        yield node.reads().confirmedIndex().thenApply(PeerRequestHandler::encodeLong);
      }
      case PeerMessage.SubscribeCommits _ -> {
        node.markAwaitedBy(sender);
        yield CompletableFuture.completedFuture(new byte[0]);
      }
      case PeerMessage.ProbeMember probe ->
          runBlocking(() -> new byte[] {(byte) (node.refusesConnections(probe.member()) ? 1 : 0)});
      case PeerMessage.GetAppliedIndex _ ->
          CompletableFuture.completedFuture(node.progressFor(sender).encode());
      case PeerMessage.LeaseRenew _,
          PeerMessage.LeaseRemaining _,
          PeerMessage.GetMembershipStatus _,
          PeerMessage.ChangeMembers _,
          PeerMessage.DataChecksum _ ->
          runBlocking(() -> delegate.apply(message));
      case PeerMessage.FetchingSnapshot fetching -> {
        catchUpTracker.recordActivity(sender, fetching.done());
        yield CompletableFuture.completedFuture(new byte[0]);
      }
      case PeerMessage.CheckpointOpen _ -> {
        catchUpTracker.recordActivity(sender, false);
        yield runBlocking(() -> {
          byte[] manifest = checkpoints.open(sender, node.store()).encode();
          // The tracker may have dropped the sender meanwhile, and would never delete this one.
          catchUpTracker.recordActivity(sender, false);
          return manifest;
        });
      }
      case PeerMessage.CheckpointRead read -> {
        catchUpTracker.recordActivity(sender, false);
        yield runBlocking(() -> checkpoints.read(read));
      }
      case PeerMessage.CheckpointClose _ ->
          runBlocking(() -> {
            Failpoints.hit(Failpoint.SNAP_AFTER_SEND);
            catchUpTracker.recordActivity(sender, true);
            checkpoints.close(sender);
            return new byte[0];
          });
    };
  }

  private static byte[] encodeLong(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  @FunctionalInterface
  interface BlockingCall<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Runs blocking work on the background executor. */
  <T> CompletableFuture<T> runBlocking(BlockingCall<T> work) {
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
