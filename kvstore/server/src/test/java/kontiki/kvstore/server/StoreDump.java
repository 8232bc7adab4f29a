package kontiki.kvstore.server;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.KeyRange;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleGetRequest;
import kontiki.kvstore.api.pb.AuthRoleListRequest;
import kontiki.kvstore.api.pb.AuthUserGetRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.ClusterGrpc;
import kontiki.kvstore.api.pb.HashKVRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LeaseStatus;
import kontiki.kvstore.api.pb.LeaseTimeToLiveRequest;
import kontiki.kvstore.api.pb.MaintenanceGrpc;
import kontiki.kvstore.api.pb.Member;
import kontiki.kvstore.api.pb.MemberListRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RangeResponse;
import kontiki.kvstore.api.pb.WatchCreateRequest;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchRequest;
import kontiki.kvstore.api.pb.WatchResponse;

/** Dumps a store's observable state as lines of text. Two stores with the same lines are equal. */
final class StoreDump {
  static final RangeRequest ALL =
      RangeRequest.newBuilder()
          .setKey(KeyRange.all().key())
          .setRangeEnd(KeyRange.all().end())
          .build();

  private StoreDump() {}

  /** Logs in and returns an authenticated channel. */
  static Channel login(Channel channel, String user, String password) {
    String token =
        AuthGrpc.newBlockingStub(channel)
            .authenticate(
                AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
            .getToken();
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  /**
   * @param oldest the oldest readable revision
   */
  static List<String> of(Channel channel, long oldest) throws Exception {
    List<String> lines = new ArrayList<>();
    RangeResponse now = KVGrpc.newBlockingStub(channel).range(ALL);
    long revision = now.getHeader().getRevision();
    lines.add("cluster " + now.getHeader().getClusterId());
    lines.add("member " + now.getHeader().getMemberId());
    lines.add("revision " + revision);
    for (long at : new long[] {revision, (oldest + revision) / 2, oldest}) {
      KVGrpc.newBlockingStub(channel)
          .range(ALL.toBuilder().setRevision(at).build())
          .getKvsList()
          .forEach(kv -> lines.add(at + ": " + kv));
    }
    lines.add(
        "hash "
            + MaintenanceGrpc.newBlockingStub(channel)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                .getHash());
    for (Member member :
        ClusterGrpc.newBlockingStub(channel)
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList()) {
      // A member republishes its name and client URLs at every start.
      lines.add("member " + member.getID() + " " + member.getPeerURLsList());
    }
    leases(channel, lines);
    users(channel, lines);
    // etcd 3.5.16 keeps a deletion at the compact revision itself; 3.4 drops it.
    events(channel, oldest + 1, revision, lines);
    return lines;
  }

  private static void leases(Channel channel, List<String> lines) {
    var leases = LeaseGrpc.newBlockingStub(channel);
    leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
        .map(LeaseStatus::getID)
        .sorted()
        .map(id ->
            leases.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build()))
        .forEach(lease ->
            lines.add(
                "lease "
                    + lease.getID()
                    + " "
                    + lease.getGrantedTTL()
                    + " "
                    + lease.getKeysList().stream()
                        .map(ByteString::toStringUtf8)
                        .sorted()
                        .toList()));
  }

  private static void users(Channel channel, List<String> lines) {
    var auth = AuthGrpc.newBlockingStub(channel);
    for (String user : auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList()) {
      var roles = auth.userGet(AuthUserGetRequest.newBuilder().setName(user).build());
      lines.add("user " + user + " " + roles.getRolesList());
    }
    for (String role : auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList()) {
      // etcd 3.4 does not list the root role's permissions.
      if (!role.equals("root")) {
        var permissions = auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build());
        lines.add("role " + role + " " + permissions.getPermList());
      }
    }
  }

  /** Returns the history as a watch reports it. */
  private static void events(Channel channel, long from, long to, List<String> lines)
      throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> watch =
        WatchGrpc.newBlockingV2Stub(channel).watch();
    var _ =
        watch.write(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(ALL.getKey())
                        .setRangeEnd(ALL.getRangeEnd())
                        .setStartRevision(from)
                        .setPrevKv(true))
                .build());
    long seen = 0;
    while (seen < to) {
      for (var event : watch.read().getEventsList()) {
        lines.add("event " + event);
        seen = event.getKv().getModRevision();
      }
    }
    watch.cancel("enough", null);
  }
}
