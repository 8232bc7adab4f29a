package kontiki.kvstore.server.front;

import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberAddRequest;
import kontiki.kvstore.api.pb.MemberAddResponse;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.MemberListResponse;
import kontiki.kvstore.api.pb.MemberPromoteRequest;
import kontiki.kvstore.api.pb.MemberPromoteResponse;
import kontiki.kvstore.api.pb.MemberRemoveRequest;
import kontiki.kvstore.api.pb.MemberRemoveResponse;
import kontiki.kvstore.api.pb.MemberUpdateRequest;
import kontiki.kvstore.api.pb.MemberUpdateResponse;
import kontiki.kvstore.api.pb.ResponseHeader;
import kontiki.kvstore.mvcc.Command.ChangeMembers;
import kontiki.kvstore.mvcc.Outcome;
import kontiki.kvstore.server.EndpointUrl;
import kontiki.kvstore.server.membership.MemberIds;
import kontiki.kvstore.server.membership.MembershipReconciler;
import kontiki.kvstore.server.raft.RaftNode;

/** The Cluster API, which lists and changes members. As in etcd, headers have no revision. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {

  private final RaftNode node;
  private final MembershipReconciler membership;
  private final InstantSource clock;

  public ClusterService(RaftNode node, MembershipReconciler membership, InstantSource clock) {
    this.node = node;
    this.membership = membership;
    this.clock = clock;
  }

  @Override
  public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> client) {
    GrpcResponses.respond(
        () -> {
          if (request.getLinearizable()) {
            GrpcResponses.awaitBarrier(node.reads().barrier());
          }
          return MemberListResponse.newBuilder()
              .setHeader(header())
              .addAllMembers(membership.members())
              .build();
        },
        client);
  }

  @Override
  public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> client) {
    List<String> urls = request.getPeerURLsList();
    if (!areValidPeerUrls(urls)) {
      client.onError(EtcdError.MEMBER_BAD_URLS.asException());
      return;
    }
    Member added =
        Member.newBuilder()
            .setID(MemberIds.member(urls, clock.instant().toString()))
            .addAllPeerURLs(urls.stream().sorted().toList())
            .setIsLearner(request.getIsLearner())
            .build();
    changeMembers(
        ChangeMembers.Kind.ADD,
        added,
        members ->
            MemberAddResponse.newBuilder()
                .setHeader(header())
                .setMember(added)
                .addAllMembers(members)
                .build(),
        client);
  }

  @Override
  public void memberRemove(
      MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> client) {
    changeMembers(
        ChangeMembers.Kind.REMOVE,
        Member.newBuilder().setID(request.getID()).build(),
        members ->
            MemberRemoveResponse.newBuilder().setHeader(header()).addAllMembers(members).build(),
        client);
  }

  @Override
  public void memberUpdate(
      MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> client) {
    List<String> urls = request.getPeerURLsList();
    if (!areValidPeerUrls(urls)) {
      client.onError(EtcdError.MEMBER_BAD_URLS.asException());
      return;
    }
    changeMembers(
        ChangeMembers.Kind.UPDATE,
        Member.newBuilder()
            .setID(request.getID())
            .addAllPeerURLs(urls.stream().sorted().toList())
            .build(),
        members ->
            MemberUpdateResponse.newBuilder().setHeader(header()).addAllMembers(members).build(),
        client);
  }

  @Override
  public void memberPromote(
      MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> client) {
    changeMembers(
        ChangeMembers.Kind.PROMOTE,
        Member.newBuilder().setID(request.getID()).build(),
        members ->
            MemberPromoteResponse.newBuilder().setHeader(header()).addAllMembers(members).build(),
        client);
  }

  private <T extends MessageLite> void changeMembers(
      ChangeMembers.Kind kind,
      Member subject,
      Function<List<Member>, T> response,
      StreamObserver<T> client) {
    var _ =
        membership
            .changes()
            .change(new ChangeMembers(kind, List.of(subject)))
            .whenComplete((outcome, failure) -> {
              if (failure != null) {
                GrpcResponses.fail(failure, client);
                return;
              }
              switch (outcome) {
                case Outcome.Done done -> {
                  MemberListResponse members = (MemberListResponse) done.response();
                  client.onNext(response.apply(members.getMembersList()));
                  client.onCompleted();
                }
                case Outcome.Refused refused -> client.onError(refused.error().asException());
                case Outcome.Unanswered _ -> client.onError(EtcdError.LEADER_CHANGED.asException());
              }
            });
  }

  private ResponseHeader header() {
    return node.store().ids().header(0, node.store().state().appliedTerm());
  }

  private static boolean areValidPeerUrls(List<String> urls) {
    for (String url : urls) {
      try {
        EndpointUrl.parse(url);
      } catch (IllegalArgumentException invalid) {
        return false;
      }
    }
    return !urls.isEmpty();
  }
}
