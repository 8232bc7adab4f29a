package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.server.parity.RpcRegistry;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests authorization of every RPC, over gRPC and JSON, for an anonymous caller, a certificate of
 * an unknown user, a user with a role, and root.
 */
class RpcAuthorizationTest {
  private static final String ALLOWED = "may";
  private static final String UNAUTHENTICATED = EtcdError.USER_EMPTY.message();
  private static final String UNKNOWN = EtcdError.USER_NOT_FOUND.message();
  private static final String DENIED = EtcdError.PERMISSION_DENIED.message();

  /**
   * The expected results for an anonymous caller, an unknown user and a regular user. Root is
   * always allowed.
   */
  private enum AllowedCallers {
    ANYBODY(ALLOWED, ALLOWED, ALLOWED),
    USERS(UNAUTHENTICATED, UNAUTHENTICATED, ALLOWED),
    /** The request uses keys that only root may read and write. */
    THE_KEYS_OWNER(UNAUTHENTICATED, DENIED, DENIED),
    /**
     * Requires a user first: the call may grant a lease, or further permissions depend on the
     * request.
     */
    USERS_WITH_MORE(UNAUTHENTICATED, UNAUTHENTICATED, DENIED),
    ROOT(UNAUTHENTICATED, UNKNOWN, DENIED);

    private final Map<String, String> expected;

    AllowedCallers(String anonymous, String untrusted, String user) {
      this.expected =
          Map.of("nobody", anonymous, "stranger", untrusted, "ann", user, "root", ALLOWED);
    }
  }

  /**
   * The order matters: later rows use objects that earlier rows create. Short names are as in
   * {@link #path}.
   */
  private static final String TABLE =
      """
      grpc.health.v1.Health/Check         ANYBODY         -
      grpc.health.v1.Health/Watch         ANYBODY         -
      etcdserverpb.Auth/Authenticate      ANYBODY         auth/authenticate name:'ann' password:'x'
      etcdserverpb.Auth/AuthStatus        ANYBODY         auth/status
      etcdserverpb.Auth/AuthEnable        ROOT            auth/enable
      etcdserverpb.Auth/RoleAdd           ROOT            auth/role/add name:'new'
      etcdserverpb.Auth/RoleList          ROOT            auth/role/list
      etcdserverpb.Auth/RoleGet           ROOT            auth/role/get role:'new'
      etcdserverpb.Auth/RoleGrantPermission ROOT          auth/role/grant name:'new' perm { key:'k' }
      etcdserverpb.Auth/RoleRevokePermission ROOT         auth/role/revoke role:'new' key:'k'
      etcdserverpb.Auth/UserAdd           ROOT            auth/user/add name:'new' password:'x'
      etcdserverpb.Auth/UserList          ROOT            auth/user/list
      etcdserverpb.Auth/UserGet           ROOT            auth/user/get name:'new'
      etcdserverpb.Auth/UserGrantRole     ROOT            auth/user/grant user:'new' role:'new'
      etcdserverpb.Auth/UserRevokeRole    ROOT            auth/user/revoke name:'new' role:'new'
      etcdserverpb.Auth/UserChangePassword ROOT           auth/user/changepw name:'new' password:'y'
      etcdserverpb.Auth/UserDelete        ROOT            auth/user/delete name:'new'
      etcdserverpb.Auth/RoleDelete        ROOT            auth/role/delete role:'new'
      etcdserverpb.KV/Put                 THE_KEYS_OWNER  kv/put key:'k'
      etcdserverpb.KV/Range               THE_KEYS_OWNER  kv/range key:'k'
      etcdserverpb.KV/RangeStream         THE_KEYS_OWNER  - key:'k'
      etcdserverpb.KV/Txn                 THE_KEYS_OWNER  kv/txn success { request_put { key:'k' } }
      etcdserverpb.KV/DeleteRange         THE_KEYS_OWNER  kv/deleterange key:'k'
      etcdserverpb.KV/Compact             ROOT            kv/compaction revision:1
      etcdserverpb.Watch/Watch            THE_KEYS_OWNER  watch create_request { key:'k' }
      etcdserverpb.Lease/LeaseGrant       USERS           lease/grant TTL:600
      etcdserverpb.Lease/LeaseRevoke      USERS           lease/revoke ID:404
      etcdserverpb.Lease/LeaseKeepAlive   USERS           lease/keepalive ID:404
      etcdserverpb.Lease/LeaseTimeToLive  USERS           lease/timetolive ID:404
      etcdserverpb.Lease/LeaseLeases      USERS           lease/leases
      v3lockpb.Lock/Lock                  USERS_WITH_MORE lock/lock name:'l' lease:7
      v3lockpb.Lock/Unlock                THE_KEYS_OWNER  lock/unlock key:'l/7'
      v3electionpb.Election/Campaign      USERS_WITH_MORE election/campaign name:'e' lease:7
      v3electionpb.Election/Leader        THE_KEYS_OWNER  election/leader name:'e'
      v3electionpb.Election/Observe       THE_KEYS_OWNER  election/observe name:'e'
      v3electionpb.Election/Proclaim      USERS_WITH_MORE election/proclaim leader { key:'e/7' lease:7 }
      v3electionpb.Election/Resign        THE_KEYS_OWNER  election/resign leader { key:'e/7' rev:9 }
      etcdserverpb.Cluster/MemberList     USERS           cluster/member/list
      etcdserverpb.Cluster/MemberAdd      ROOT            cluster/member/add
      etcdserverpb.Cluster/MemberRemove   ROOT            cluster/member/remove ID:404
      etcdserverpb.Cluster/MemberUpdate   ROOT            cluster/member/update ID:404
      etcdserverpb.Cluster/MemberPromote  ROOT            cluster/member/promote ID:404
      etcdserverpb.Maintenance/Status     USERS           maintenance/status
      etcdserverpb.Maintenance/Alarm      USERS           maintenance/alarm
      etcdserverpb.Maintenance/Alarm      USERS_WITH_MORE maintenance/alarm action:DEACTIVATE
      etcdserverpb.Maintenance/Defragment ROOT            maintenance/defragment
      etcdserverpb.Maintenance/Hash       ROOT            maintenance/hash
      etcdserverpb.Maintenance/HashKV     ROOT            maintenance/hashkv
      etcdserverpb.Maintenance/Snapshot   ROOT            maintenance/snapshot
      etcdserverpb.Maintenance/MoveLeader ROOT            maintenance/transfer-leadership
      etcdserverpb.Maintenance/Downgrade  ROOT            maintenance/downgrade version:'3.6'
      etcdserverpb.Auth/AuthDisable       ROOT            auth/disable
      """;

  /**
   * @param path the JSON gateway path, or {@code -} for none
   * @param request in protobuf text format
   */
  private record Row(
      MethodDescriptor<?, ?> method, AllowedCallers allowed, String path, String request) {
    static Row parse(String line) {
      String[] parts = line.split(" +", 4);
      return new Row(
          RpcRegistry.all()
              .filter(m -> m.getFullMethodName().equals(parts[0]))
              .findAny()
              .orElseThrow(),
          AllowedCallers.valueOf(parts[1]),
          parts[2],
          parts.length > 3 ? parts[3] : "");
    }
  }

  private static final List<Row> ROWS = TABLE.lines().map(Row::parse).toList();

  @TempDir Path directory;

  @Test
  void tableCoversEveryRpc() {
    assertThat(ROWS.stream().map(row -> row.method().getFullMethodName()).distinct())
        .containsExactlyInAnyOrderElementsOf(
            RpcRegistry.all().map(MethodDescriptor::getFullMethodName).toList());
  }

  @Test
  void everyRpcAuthorizesCaller() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "stranger", "/CN=stranger");
      OpensslClientCertificates.issue(cluster.pki(), "ann", "/CN=ann");
      List<String> wrong = new ArrayList<>();
      try (KvClient root = cluster.client(1);
          KvClient untrusted = cluster.client(1, "stranger");
          KvClient ann = cluster.client(1, "ann");
          HttpsClient http = HttpsClient.createHttp1(cluster.clientIdentity())) {
        users(root.channel());
        Map<String, Caller> callers = new LinkedHashMap<>();
        callers.put("nobody", row -> overGrpc(anonymous(root.channel()), row));
        callers.put("nobody, JSON", row -> asJson(http, cluster.endpoint(1), "", row));
        callers.put("stranger", row -> overGrpc(untrusted.channel(), row));
        callers.put("ann", row -> overGrpc(ann.channel(), row));
        String token = login(root, "ann");
        callers.put("ann, JSON", row -> asJson(http, cluster.endpoint(1), token, row));
        for (Map.Entry<String, Caller> caller : callers.entrySet()) {
          call(caller.getKey(), caller.getValue(), wrong);
        }
        assertThat(
                LeaseGrpc.newBlockingStub(root.channel())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesCount())
            .as("leases: one for root, plus those that ann requested")
            .isEqualTo(3);
        call("root", row -> overGrpc(root.channel(), row), wrong);
        users(root.channel());
        String all = login(root, "root");
        call("root, JSON", row -> asJson(http, cluster.endpoint(1), all, row), wrong);
      }
      assertThat(wrong).isEmpty();
    }
  }

  private interface Caller {
    /** Returns the first message or the error. */
    String call(Row row) throws IOException, InterruptedException;
  }

  private static void call(String name, Caller caller, List<String> wrong)
      throws IOException, InterruptedException {
    for (Row row : ROWS) {
      if (name.endsWith("JSON") && row.path().equals("-")) {
        continue;
      }
      String wanted = row.allowed().expected.get(name.replace(", JSON", ""));
      String response = caller.call(row);
      String output =
          Stream.of(UNAUTHENTICATED, DENIED, UNKNOWN, EtcdError.INVALID_AUTH_TOKEN.message())
              .filter(response::contains)
              .findFirst()
              .orElse(ALLOWED);
      if (!output.equals(wanted)) {
        wrong.add(row.method().getFullMethodName() + " by " + name + ": " + response);
      }
    }
  }

  /** Creates the users and enables auth, again if it has been disabled. */
  private static void users(Channel root) {
    for (String step :
        """
        etcdserverpb.Auth/UserAdd ROOT - name:'root' password:'x'
        etcdserverpb.Auth/UserGrantRole ROOT - user:'root' role:'root'
        etcdserverpb.Auth/UserAdd ROOT - name:'ann' password:'x'
        etcdserverpb.Auth/RoleAdd ROOT - name:'r'
        etcdserverpb.Auth/RoleGrantPermission ROOT - name:'r' perm { permType:READWRITE key:'a' }
        etcdserverpb.Auth/UserGrantRole ROOT - user:'ann' role:'r'
        etcdserverpb.Lease/LeaseGrant ROOT - ID:7 TTL:600
        etcdserverpb.Auth/AuthEnable ROOT -
        """
            .lines()
            .toList()) {
      var _ = overGrpc(root, Row.parse(step));
    }
  }

  private static String login(KvClient client, String user) {
    return AuthGrpc.newBlockingStub(client.channel())
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword("x").build())
        .getToken();
  }

  /** Calls like etcd's gateway, whose certificate does not authenticate a user. */
  private static Channel anonymous(Channel channel) {
    Metadata gateway = new Metadata();
    gateway.put(
        Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER), "text/plain");
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(gateway));
  }

  private static String overGrpc(Channel channel, Row row) {
    return first(channel, row.method(), row.request());
  }

  private static <Q, R> String first(Channel channel, MethodDescriptor<Q, R> method, String text) {
    CompletableFuture<String> first = new CompletableFuture<>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    StreamObserver<Q> requests =
        ClientCalls.asyncBidiStreamingCall(
            call,
            new StreamObserver<R>() {
              @Override
              public void onNext(R response) {
                first.complete(response.toString());
              }

              @Override
              public void onError(Throwable failure) {
                first.complete(failure.toString());
              }

              @Override
              public void onCompleted() {
                first.complete("the end");
              }
            });
    requests.onNext(RpcRegistry.request(method, text));
    if (method.getType() != MethodType.BIDI_STREAMING) {
      requests.onCompleted();
    }
    String response = first.orTimeout(60, TimeUnit.SECONDS).join();
    call.cancel("the first answer is enough", null);
    return response;
  }

  private static String asJson(HttpsClient client, URI member, String token, Row row)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(member.resolve("/v3/" + row.path()))
            .POST(HttpRequest.BodyPublishers.ofString(json(row)));
    if (!token.isEmpty()) {
      request.header("authorization", token);
    }
    try (BufferedReader response =
        new BufferedReader(
            new InputStreamReader(client.send(request.build()).body(), StandardCharsets.UTF_8))) {
      return String.valueOf(response.readLine());
    }
  }

  private static String json(Row row) throws InvalidProtocolBufferException {
    return JsonFormat.printer()
        .print((MessageOrBuilder) RpcRegistry.request(row.method(), row.request()));
  }
}
