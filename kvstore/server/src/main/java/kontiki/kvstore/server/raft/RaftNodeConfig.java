package kontiki.kvstore.server.raft;

import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.peer.PeerAddressVerifier;
import kontiki.kvstore.server.raft.proposal.ProposerLimits;
import kontiki.pki.transport.TlsIdentity;
import org.apache.ratis.protocol.RaftGroup;

/**
 * The configuration of a {@link RaftNode}.
 *
 * @param members the initial members, including this one, used until the log has a configuration
 * @param joining whether this member is joining and has no vote yet
 * @param directory holds the Raft log and the storage engine's files
 * @param listen the addresses of the peer listener
 * @param identity the TLS identity of the peer listener
 * @param outgoingIdentity the TLS identity for connections to other members
 * @param background runs blocking work
 */
public record RaftNodeConfig(
    HeaderIds ids,
    List<RaftMember> members,
    boolean joining,
    Path directory,
    List<SocketAddress> listen,
    RaftSettings raft,
    RocksSettings rocks,
    ProposerLimits limits,
    TlsIdentity identity,
    TlsIdentity outgoingIdentity,
    PeerAddressVerifier peerAddresses,
    Executor background,
    InstantSource clock) {

  RaftGroup group(long groupId) {
    return RaftGroup.valueOf(
        RaftGroupIds.ratisId(groupId),
        members.stream()
            .map(member ->
                joining && member.id() == ids.memberId() ? member.joiningPeer() : member.peer())
            .toList());
  }
}
