package kontiki.kvstore.server.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import kontiki.kvstore.server.peer.PeerAddress;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes ports and starts Ratis elections for the two failure detectors. Thread-safe. */
final class RatisLeaderFailureActions
    implements LeaderFailureDetector.Cluster, LeaderTimeoutDetector.Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(RatisLeaderFailureActions.class);

  private static final int PROBE_TIMEOUT_MILLIS = 100;

  private final Supplier<RaftStatus> role;
  private final Supplier<List<RaftMember>> members;
  private final BooleanSupplier mayCampaign;
  private final long self;
  private final RaftGroupId group;
  private final RaftServer server;
  private final PeerClient link;
  private final long startNanos = System.nanoTime();

  /**
   * @param members supplies the current voting members
   */
  RatisLeaderFailureActions(
      Supplier<RaftStatus> role,
      Supplier<List<RaftMember>> members,
      BooleanSupplier mayCampaign,
      long self,
      RaftGroupId group,
      RaftServer server,
      PeerClient link) {
    this.role = role;
    this.members = members;
    this.mayCampaign = mayCampaign;
    this.self = self;
    this.group = group;
    this.server = server;
    this.link = link;
  }

  @Override
  public RaftStatus role() {
    return role.get();
  }

  @Override
  public Collection<Long> others() {
    return members.get().stream().map(RaftMember::id).filter(id -> id != self).toList();
  }

  /**
   * A member whose address was updated does not listen there until it restarts, so an open
   * connection also counts as proof that it is alive.
   */
  @Override
  public boolean refusesConnections(long member) {
    return members.get().stream()
            .filter(candidate -> candidate.id() == member)
            .anyMatch(candidate -> refused(candidate.address()))
        && !link.isOpen(member);
  }

  /** A live listener waits for the client to send first, so an immediate close is a refusal. */
  private static boolean refused(String address) {
    PeerAddress peer = new PeerAddress(address);
    try (SocketChannel channel = peer.probe(PROBE_TIMEOUT_MILLIS)) {
      if (peer.isUnixSocket()) {
        return false;
      }
      channel.socket().setSoTimeout(PROBE_TIMEOUT_MILLIS);
      return channel.socket().getInputStream().read() < 0;
    } catch (SocketTimeoutException timeout) {
      return false;
    } catch (IOException refused) {
      return !(refused instanceof UnknownHostException
          || refused instanceof NoRouteToHostException);
    }
  }

  @Override
  public CompletableFuture<Boolean> refusesConnectionsFrom(long other, long member) {
    return link.request(other, new PeerMessage.ProbeMember(member))
        .thenApply(response -> response.get() == 1);
  }

  @Override
  public boolean isCold(long member) {
    if (member == self) {
      return System.nanoTime() - startNanos < MemberProgress.WARM_UP.toNanos();
    }
    // Without a response, neither member may assume that it goes first.
    boolean same = isCold(self);
    return link.request(member, new PeerMessage.GetAppliedIndex())
        .handle((response, failure) ->
            failure != null ? same : MemberProgress.decode(response).isCold())
        .completeOnTimeout(same, PROBE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  @Override
  public Duration sinceLastContact() {
    DivisionInfo info = division().getInfo();
    if (!info.isAlive() || !info.isFollower()) {
      return Duration.ZERO;
    }
    FollowerInfoProto follower = info.getRoleInfoProto().getFollowerInfo();
    return follower.getOutstandingOp() > 0
        ? Duration.ZERO
        : Duration.ofMillis(follower.getLeaderInfo().getLastRpcElapsedTimeMs());
  }

  @Override
  public CompletableFuture<Boolean> preVote(long member, long term) {
    TermIndex last = division().getRaftLog().getLastEntryTermIndex();
    if (last == null) {
      // A snapshot has just replaced the log. Ratis's own timer handles this case.
      return CompletableFuture.completedFuture(false);
    }
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(self, member))
            .setCandidateTerm(term)
            .setCandidateLastEntry(last.toProto())
            .setPreVote(true)
            .build();
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            RequestVoteReplyProto reply = server.getServerRpc().requestVote(request);
            return reply.getServerReply().getSuccess() && reply.getTerm() <= term;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread::startVirtualThread);
  }

  private RaftRpcRequestProto.Builder header(long from, long to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(RaftMember.peerId(from).toByteString())
        .setReplyId(RaftMember.peerId(to).toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
  }

  private RaftServer.Division division() {
    return LocalRaftClient.division(server, group);
  }

  /** Acts in the failed leader's name, as only a leader can request an immediate Ratis election. */
  @Override
  public void campaign(long leader, long term) {
    if (!mayCampaign.getAsBoolean()
        || members.get().stream().noneMatch(member -> member.id() == self)) {
      // This member is unhealthy, is a learner, or has been removed.
      return;
    }
    StartLeaderElectionRequestProto request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(leader, self))
            .setLeaderLastEntry(TermIndexProto.newBuilder().setTerm(term))
            .build();
    try {
      boolean started = server.startLeaderElection(request).getServerReply().getSuccess();
      LOG.info("event=election term={} started={}", term, started);
    } catch (IOException e) {
      LOG.info("event=election term={} reason={}", term, e.toString());
    }
  }
}
