package kontiki.kvstore.server.peer;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * The settings and callbacks of the Ratis peer transport.
 *
 * @param cluster the ID of the Raft group whose requests are served
 * @param member the ID of this member
 * @param connections the connections to the other members
 * @param commits notifies followers of commits
 * @param background runs blocking work
 */
public record PeerTransportContext(
    PeerEndpoint endpoint,
    PeerLimits limits,
    long cluster,
    long member,
    PeerConnectionPool connections,
    FollowerCommitNotifier commits,
    Handlers handlers,
    Elections elections,
    Executor background) {
  /**
   * The handlers of what is not a Raft request.
   *
   * @param request handles a request, given the sender's ID; must not block
   * @param otherGroup returns the response to a request that has another group ID, or empty to
   *     reject it; must not block
   * @param onConnectionClosed called whenever an incoming peer connection closes
   */
  public record Handlers(
      BiFunction<Long, ByteBuffer, CompletableFuture<byte[]>> request,
      BiFunction<Long, ByteBuffer, Optional<byte[]>> otherGroup,
      Runnable onConnectionClosed) {}

  /**
   * This member's part in elections.
   *
   * @param participating whether it participates in Raft; until then it only serves non-Raft
   *     requests and cannot win an election
   * @param mayCampaign whether it is healthy enough to become the leader
   * @param beforeVote called before a vote is sent to another member; may block
   */
  public record Elections(
      BooleanSupplier participating, BooleanSupplier mayCampaign, Runnable beforeVote) {}
}
