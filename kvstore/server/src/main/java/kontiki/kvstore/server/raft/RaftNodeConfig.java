package kontiki.kvstore.server.raft;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import kontiki.kvstore.mvcc.HeaderIds;
import kontiki.kvstore.mvcc.rocks.RocksSettings;
import kontiki.kvstore.server.peer.PeerEndpoint;
import kontiki.pki.transport.TlsIdentity;
import org.apache.ratis.protocol.RaftGroup;

/**
 * The configuration of a {@link RaftNode}.
 *
 * @param members the initial members, including this one, used until the log has a configuration
 * @param joining whether this member is joining and has no vote yet
 * @param directory holds the Raft log and the storage engine's files
 * @param outgoingIdentity the TLS identity for connections to other members
 * @param background runs blocking work
 */
public record RaftNodeConfig(
    HeaderIds ids,
    List<RaftMember> members,
    boolean joining,
    Path directory,
    PeerEndpoint endpoint,
    TlsIdentity outgoingIdentity,
    RaftSettings raft,
    RocksSettings rocks,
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
