package kontiki.kvstore.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AlarmRequest;
import kontiki.kvstore.api.pb.AlarmType;
import kontiki.kvstore.api.pb.AuthEnableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthGrpc.AuthBlockingStub;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthStatusRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserChangePasswordRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.AuthenticateRequest;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.LeaseLeasesRequest;
import kontiki.kvstore.api.pb.LockGrpc;
import kontiki.kvstore.api.pb.LockRequest;
import kontiki.kvstore.api.pb.PutRequest;
import kontiki.kvstore.api.pb.RangeRequest;
import kontiki.kvstore.api.pb.RequestOp;
import kontiki.kvstore.api.pb.TxnRequest;
import kontiki.kvstore.server.auth.AuthSettings;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests users and tokens across several members and across restarts. */
@Tag("long")
class AuthClusterTest {
  private static final AuthSettings QUICK =
      new AuthSettings("simple", AuthSettings.DEFAULT.tokenTtl(), 4);
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
  private static final RangeRequest GET =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  @TempDir Path directory;

  @Test
  void tokenIsValidOnEveryMember() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 3).with(QUICK)) {
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      try (KvClient first = cluster.client(1, "nameless");
          KvClient second = cluster.client(2, "nameless");
          KvClient third = cluster.client(3, "nameless")) {
        lock(first);
        for (int round = 0; round < 300; round++) {
          String token = login(first, "secret");
          for (KvClient client : new KvClient[] {second, third, first}) {
            // The read is serializable, so only the token makes the member wait for the log.
            assertThat(
                    kv(client, token)
                        .range(GET.toBuilder().setSerializable(true).build())
                        .getHeader()
                        .getRevision())
                .isPositive();
          }
          kv(second, token).put(PUT);
        }
        String old = login(second, "secret");
        AuthGrpc.newBlockingStub(third.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(withToken(old)))
            .userChangePassword(
                AuthUserChangePasswordRequest.newBuilder()
                    .setName("root")
                    .setPassword("changed")
                    .build());
        assertThatThrownBy(() -> kv(third, old).range(GET))
            .hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.message());
        assertThatThrownBy(() -> login(first, "secret"))
            .hasMessageContaining(EtcdError.AUTH_FAILED.message());
        assertThat(login(first, "changed")).isNotEmpty();
        // A forged token does not block, whatever its log index.
        assertThatThrownBy(() -> kv(first, "forged.999999999").put(PUT))
            .hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.message());
        assertThatThrownBy(() -> first.put(ByteString.copyFromUtf8("k"), ByteString.EMPTY))
            .hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
      }
    }
  }

  @Test
  void usersSurviveRestartButSimpleTokensDoNot() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(QUICK)) {
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      String token;
      try (KvClient client = cluster.client(1, "nameless")) {
        lock(client);
        token = login(client, "secret");
        kv(client, token).put(PUT);
      }
      cluster.server(1).node().truncator().truncate();
      cluster.stop(1);
      cluster.start(1);
      cluster.awaitReady(1);
      try (KvClient client = cluster.client(1, "nameless");
          KvClient root = cluster.client(1)) {
        assertThatThrownBy(() -> kv(client, token).range(GET))
            .hasMessageContaining(EtcdError.INVALID_AUTH_TOKEN.message());
        assertThat(kv(client, login(client, "secret")).range(GET).getKvsCount()).isEqualTo(1);
        AuthBlockingStub auth = AuthGrpc.newBlockingStub(root.channel());
        assertThat(auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
            .containsExactly("root");
        var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
        assertThat(status.getEnabled()).isTrue();
        assertThat(status.getAuthRevision()).isEqualTo(4);
      }
    }
  }

  @Test
  void jwtSurvivesRestartButNotAuthChange() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Path key =
          PkiDirectory.create(
                  directory.resolve("accounts"),
                  ClusterPlan.of(List.of(), List.of(), List.of()),
                  EnumSet.of(CertificateSet.API_SERVER),
                  InstantSource.system())
              .serviceAccountKey();
      cluster.with(
          new AuthSettings(
              "jwt,sign-method=RS256,priv-key=" + key, AuthSettings.DEFAULT.tokenTtl(), 4));
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      String token;
      try (KvClient client = cluster.client(1, "nameless")) {
        lock(client);
        token = login(client, "secret");
      }
      cluster.stop(1);
      cluster.start(1);
      cluster.awaitReady(1);
      try (KvClient client = cluster.client(1, "nameless");
          KvClient root = cluster.client(1)) {
        kv(client, token).put(PUT);
        assertThat(kv(client, "Bearer " + token).range(GET).getKvsCount()).isEqualTo(1);
        var _ =
            AuthGrpc.newBlockingStub(root.channel())
                .roleAdd(AuthRoleAddRequest.newBuilder().setName("new").build());
        assertThatThrownBy(() -> kv(client, token).put(PUT))
            .hasMessageContaining(EtcdError.AUTH_OLD_REVISION.message());
        assertThatThrownBy(() -> kv(client, token).range(GET))
            .hasMessageContaining(EtcdError.AUTH_OLD_REVISION.message());
        kv(client, login(client, "secret")).put(PUT);
        assertThatThrownBy(
                () -> KVGrpc.newBlockingStub(client.channel()).rangeStream(GET).hasNext())
            .hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
        assertThat(KVGrpc.newBlockingStub(root.channel()).rangeStream(GET).hasNext()).isTrue();
      }
    }
  }

  @Test
  void gatewayAuthenticatesOnlyByToken() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(QUICK)) {
      cluster.startAll();
      try (KvClient root = cluster.client(1);
          HttpsClient http = HttpsClient.createHttp1(cluster.clientIdentity())) {
        lock(root);
        root.put(ByteString.copyFromUtf8("k"), ByteString.EMPTY);
        assertThat(get(http, cluster.endpoint(1), "")).contains(EtcdError.USER_EMPTY.message());
        assertThat(get(http, cluster.endpoint(1), "x.1"))
            .contains(EtcdError.INVALID_AUTH_TOKEN.message());
        assertThat(get(http, cluster.endpoint(1), login(root, "secret")))
            .contains("\"count\":\"1\"");
      }
    }
  }

  @Test
  void lockRequiresWritePermissionOnItsKey() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(QUICK)) {
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      LockRequest name = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("l")).build();
      try (KvClient root = cluster.client(1);
          KvClient anonymous = cluster.client(1, "nameless")) {
        lock(root);
        assertThatThrownBy(() -> LockGrpc.newBlockingStub(anonymous.channel()).lock(name))
            .hasMessageContaining(EtcdError.USER_EMPTY.message());
        assertThat(
                LeaseGrpc.newBlockingStub(root.channel())
                    .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                    .getLeasesCount())
            .as("leases granted for a rejected lock request")
            .isZero();
        assertThat(LockGrpc.newBlockingStub(root.channel()).lock(name).getKey().toStringUtf8())
            .startsWith("l/");
      }
    }
  }

  @Test
  void noSpaceErrorPrecedesPermissionDenied() throws IOException, InterruptedException {
    try (TestCluster cluster = new TestCluster(directory, 1).with(QUICK)) {
      cluster.startAll();
      OpensslClientCertificates.issue(cluster.pki(), "nameless", "/O=nobody");
      TxnRequest txn =
          TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(PUT)).build();
      try (KvClient root = cluster.client(1);
          KvClient anonymous = cluster.client(1, "nameless")) {
        lock(root);
        assertThatThrownBy(() -> anonymous.put(PUT))
            .hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
        // The alarm is raised for another member; this member has space.
        AlarmRequest full =
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.NOSPACE)
                .setMemberID(4711)
                .build();
        assertThat(root.maintenance().alarm(full).getAlarmsCount()).isEqualTo(1);
        assertThatThrownBy(() -> anonymous.put(PUT))
            .hasMessageContaining(EtcdError.NO_SPACE.message());
        assertThatThrownBy(() -> anonymous.txn(txn))
            .hasMessageContaining(EtcdError.NO_SPACE.message());
        assertThatThrownBy(() -> anonymous.range(GET))
            .hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
      }
    }
  }

  private static String get(HttpsClient client, URI url, String token)
      throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(url.resolve("/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"));
    if (!token.isEmpty()) {
      request.header("authorization", token);
    }
    return new String(client.send(request.build()).body().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void lock(KvClient client) {
    AuthBlockingStub auth = AuthGrpc.newBlockingStub(client.channel());
    var added =
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
    var role = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    var granted =
        auth.userGrantRole(
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    var enabled = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    assertThat(enabled.getHeader().getRevision())
        .isEqualTo(added.getHeader().getRevision())
        .isEqualTo(role.getHeader().getRevision())
        .isEqualTo(granted.getHeader().getRevision());
  }

  private static String login(KvClient client, String password) {
    return AuthGrpc.newBlockingStub(client.channel())
        .authenticate(
            AuthenticateRequest.newBuilder().setName("root").setPassword(password).build())
        .getToken();
  }

  private static KVGrpc.KVBlockingStub kv(KvClient client, String token) {
    return KVGrpc.newBlockingStub(client.channel())
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(withToken(token)));
  }

  private static Metadata withToken(String token) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return metadata;
  }
}
