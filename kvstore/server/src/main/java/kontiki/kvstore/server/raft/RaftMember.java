package kontiki.kvstore.server.raft;

import java.util.Collection;
import java.util.List;
import kontiki.kvstore.server.peer.PeerAddress;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * A member of the Raft group.
 *
 * @param id the etcd member ID; its hexadecimal form is the Raft peer ID
 * @param address the text form of its {@link PeerAddress}
 */
public record RaftMember(long id, String address) {
  public static String peerName(long id) {
    return Long.toHexString(id);
  }

  static long idOf(RaftPeerId peer) {
    return Long.parseUnsignedLong(peer.toString(), 16);
  }

  static List<Long> idsOf(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> idOf(peer.getId())).toList();
  }

  static RaftPeerId peerId(long id) {
    return RaftPeerId.valueOf(peerName(id));
  }

  RaftPeer peer() {
    return RaftPeer.newBuilder().setId(peerId(id)).setAddress(address).build();
  }

  /** Returns the non-voting peer that a joining member starts as, until the leader adds it. */
  RaftPeer joiningPeer() {
    return RaftPeer.newBuilder(peer()).setStartupRole(RaftPeerRole.LISTENER).build();
  }
}
