package kontiki.kvstore.server.peer;

import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import kontiki.pki.transport.TlsIdentity;

/**
 * The settings and callbacks of the Ratis peer transport.
 *
 * @param listen the addresses of the peer listener
 * @param cluster the ID of the Raft group whose requests are served
 * @param otherGroupHandler returns the response to a non-Raft request that has another group ID, or
 *     empty to reject it; must not block
 * @param member the ID of this member
 * @param connections the connections to the other members
 * @param commits notifies followers of commits
 * @param requestHandler handles non-Raft requests, given the sender's ID; must not block
 * @param onConnectionClosed called whenever an incoming peer connection closes
 * @param participating whether this member participates in Raft; until then it only serves non-Raft
 *     requests and cannot win an election
 * @param mayCampaign whether this member is healthy enough to become the leader
 * @param beforeVote called before a vote is sent to another member; may block
 * @param background runs blocking work
 */
public record PeerTransportContext(
    List<SocketAddress> listen,
    TlsIdentity identity,
    PeerAddressVerifier addresses,
    PeerLimits limits,
    long cluster,
    BiFunction<Long, ByteBuffer, Optional<byte[]>> otherGroupHandler,
    long member,
    PeerConnectionPool connections,
    FollowerCommitNotifier commits,
    BiFunction<Long, ByteBuffer, CompletableFuture<byte[]>> requestHandler,
    Runnable onConnectionClosed,
    BooleanSupplier participating,
    BooleanSupplier mayCampaign,
    Runnable beforeVote,
    Executor background) {}
