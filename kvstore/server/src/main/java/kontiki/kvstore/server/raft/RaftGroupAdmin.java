package kontiki.kvstore.server.raft;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import kontiki.kvstore.server.raft.read.VoterConfiguration;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the Raft group's membership from the latest configuration in the local log, changes it, and
 * transfers leadership. Thread-safe.
 */
public final class RaftGroupAdmin {
  private final long self;
  private final RaftGroupId group;
  private final RaftServer server;
  private final PeerClient link;
  private final ClientId clientId = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Map<Long, String> addresses = new ConcurrentHashMap<>();

  RaftGroupAdmin(long self, RaftGroupId group, RaftServer server, PeerClient link) {
    this.self = self;
    this.group = group;
    this.server = server;
    this.link = link;
  }

  public RaftGroupView view() {
    RaftConfiguration now = configuration();
    return new RaftGroupView(
        RaftMember.idsOf(now.getCurrentPeers()),
        RaftMember.idsOf(now.getCurrentPeers(RaftPeerRole.LISTENER)),
        !now.getPreviousPeers().isEmpty()
            || now.getLogEntryIndex() > division().getRaftLog().getLastCommittedIndex(),
        now.getLogEntryIndex() >= 0);
  }

  VoterConfiguration voters() {
    RaftConfiguration now = configuration();
    return new VoterConfiguration(
        RaftMember.idsOf(now.getCurrentPeers()), RaftMember.idsOf(now.getPreviousPeers()));
  }

  /** Uses current addresses. The Raft configuration has those from when the voters joined. */
  List<RaftMember> votingMembers() {
    return configuration().getCurrentPeers().stream()
        .map(peer -> {
          long id = RaftMember.idOf(peer.getId());
          return new RaftMember(id, addresses.getOrDefault(id, peer.getAddress()));
        })
        .toList();
  }

  /** Returns the commit index that a member has reported, or 0 if it is unknown. */
  public long commitIndexOf(long member) {
    return division().getCommitInfos().stream()
        .filter(info -> RaftMember.idOf(RaftPeerId.valueOf(info.getServer().getId())) == member)
        .mapToLong(CommitInfoProto::getCommitIndex)
        .findFirst()
        .orElse(0);
  }

  /** Returns the connected voters that could take over as leader, most up to date first. */
  public List<Long> transferCandidates() {
    return view().voters().stream()
        .filter(member -> member != self && link.isOpen(member))
        .sorted(Comparator.comparingLong(this::commitIndexOf).reversed())
        .toList();
  }

  /** Updates the addresses of the given members. */
  public void updateAddresses(List<RaftMember> members) {
    members.forEach(member -> addresses.put(member.id(), member.address()));
    link.updateAddresses(members);
  }

  /**
   * Sets the members of the group. This member must be the leader. The future completes when the
   * change is committed, and fails if another change is in progress or a new member does not catch
   * up.
   */
  public CompletableFuture<Void> configure(List<Long> voters, List<Long> learners) {
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            clientId,
            RaftMember.peerId(self),
            group,
            calls.incrementAndGet(),
            SetConfigurationRequest.Arguments.newBuilder()
                .setServersInNewConf(peers(voters))
                .setListenersInNewConf(peers(learners))
                .build());
    return LocalRaftClient.reply(() -> server.setConfigurationAsync(request))
        .thenAccept(RaftGroupAdmin::requireSuccess);
  }

  /** Transfers leadership to {@code member}. The future fails if the transfer does. */
  public CompletableFuture<Void> transferLeadership(long member, Duration timeout) {
    return transfer(RaftMember.peerId(member), timeout);
  }

  /** Makes this leader a follower in the same term. The future fails if it is not the leader. */
  CompletableFuture<Void> stepDown(Duration timeout) {
    return transfer(null, timeout);
  }

  private CompletableFuture<Void> transfer(@Nullable RaftPeerId successor, Duration timeout) {
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            clientId,
            RaftMember.peerId(self),
            group,
            calls.incrementAndGet(),
            successor,
            timeout.toMillis());
    return LocalRaftClient.reply(() -> server.transferLeadershipAsync(request))
        .thenAccept(RaftGroupAdmin::requireSuccess);
  }

  private List<RaftPeer> peers(List<Long> ids) {
    Map<Long, RaftPeer> peers = new TreeMap<>();
    RaftConfiguration now = configuration();
    for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
      now.getCurrentPeers(role).forEach(peer -> peers.put(RaftMember.idOf(peer.getId()), peer));
    }
    addresses.forEach((id, address) -> peers.put(id, new RaftMember(id, address).peer()));
    peers.keySet().retainAll(ids);
    return List.copyOf(peers.values());
  }

  private static void requireSuccess(RaftClientReply reply) {
    if (!reply.isSuccess()) {
      throw new CompletionException(reply.getException());
    }
  }

  private RaftConfiguration configuration() {
    return division().getRaftConf();
  }

  private RaftServer.Division division() {
    return LocalRaftClient.division(server, group);
  }
}
