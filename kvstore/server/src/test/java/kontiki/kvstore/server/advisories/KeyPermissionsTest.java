package kontiki.kvstore.server.advisories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.KVGrpc;
import kontiki.kvstore.api.pb.LeaseGrpc;
import kontiki.kvstore.api.pb.WatchGrpc;
import kontiki.kvstore.api.pb.WatchResponse;
import kontiki.kvstore.server.TestCluster;
import kontiki.kvstore.server.parity.RpcRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * A store with authentication. The user ann may read and write the key {@code own} and only write
 * {@code drop}. The key {@code secret} is root's, and is attached to lease 7.
 */
class KeyPermissionsTest {
  private static final String DENIED = EtcdError.PERMISSION_DENIED.message();

  @TempDir static Path directory;
  private static TestCluster cluster;
  private static KvClient client;
  private static Channel root;
  private static Channel ann;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    cluster = new TestCluster(directory, 1);
    cluster.startAll();
    client = cluster.client(1);
    root = client.channel();
    call(root, LeaseGrpc.getLeaseGrantMethod(), "ID:7 TTL:600");
    call(root, KVGrpc.getPutMethod(), "key:'secret' value:'v' lease:7");
    call(root, AuthGrpc.getUserAddMethod(), "name:'root' options { no_password:true }");
    call(root, AuthGrpc.getUserGrantRoleMethod(), "user:'root' role:'root'");
    call(root, AuthGrpc.getUserAddMethod(), "name:'ann' password:'x'");
    call(root, AuthGrpc.getRoleAddMethod(), "name:'r'");
    var grant = AuthGrpc.getRoleGrantPermissionMethod();
    call(root, grant, "name:'r' perm { permType:READWRITE key:'own' }");
    call(root, grant, "name:'r' perm { permType:WRITE key:'drop' }");
    call(root, AuthGrpc.getUserGrantRoleMethod(), "user:'ann' role:'r'");
    call(root, AuthGrpc.getAuthEnableMethod(), "");
    ann = withToken(login("ann", "x"));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  private static <Q, R> R call(Channel as, MethodDescriptor<Q, R> method, String request) {
    return ClientCalls.blockingUnaryCall(
        as, method, CallOptions.DEFAULT, RpcRegistry.request(method, request));
  }

  private static String login(String user, String password) {
    String request = "name:'%s' password:'%s'".formatted(user, password);
    return call(root, AuthGrpc.getAuthenticateMethod(), request).getToken();
  }

  private static Channel withToken(String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return ClientInterceptors.intercept(root, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** CVE-2026-33343 (nesting) and CVE-2026-44283 (the previous value, and leases). */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "success { request_range { key:'secret' } }",
        "failure { request_put { key:'secret' } }",
        "success { request_delete_range { key:'own' range_end:'\\0' } }",
        "compare { key:'secret' target:VALUE value:'v' }",
        "success { request_put { key:'drop' prev_kv:true } }",
        "success { request_delete_range { key:'drop' prev_kv:true } }",
        "success { request_put { key:'own' lease:7 } }"
      })
  void everyOperationOfATransactionIsCheckedAtEveryDepth(String forbidden) {
    String allowed = "success { request_put { key:'drop' } }";
    for (String nesting :
        List.of(
            "%s",
            "success { request_txn { %s } }",
            "failure { request_txn { success { request_txn { %s } } } }")) {
      call(ann, KVGrpc.getTxnMethod(), nesting.formatted(allowed));
      assertThatThrownBy(() -> call(ann, KVGrpc.getTxnMethod(), nesting.formatted(forbidden)))
          .hasMessageContaining(DENIED);
    }
  }

  /** CVE-2023-32082. */
  @Test
  void aLeaseDoesNotRevealKeysThatTheUserCannotRead() {
    var method = LeaseGrpc.getLeaseTimeToLiveMethod();
    assertThat(call(root, method, "ID:7 keys:true").getKeysList()).hasSize(1);
    assertThat(call(ann, method, "ID:7").getKeysList()).isEmpty();
    assertThatThrownBy(() -> call(ann, method, "ID:7 keys:true")).hasMessageContaining(DENIED);
    assertThatThrownBy(() -> call(ann, LeaseGrpc.getLeaseRevokeMethod(), "ID:7"))
        .hasMessageContaining(DENIED);
  }

  /** CVE-2026-73499. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "key:'own' range_end:'\\0'",
        "key:'own' range_end:'z'",
        "range_end:'\\0'",
        "key:'secret' start_revision:-1"
      })
  void aWatchCannotExtendPastThePermittedKey(String request) {
    assertThat(watch("key:'own'").getCanceled()).isFalse();
    assertThat(watch(request).getCanceled()).isTrue();
  }

  private static WatchResponse watch(String create) {
    var method = WatchGrpc.getWatchMethod();
    var call = ann.newCall(method, CallOptions.DEFAULT);
    Iterator<WatchResponse> responses =
        ClientCalls.blockingServerStreamingCall(
            call, RpcRegistry.request(method, "create_request { " + create + " }"));
    WatchResponse first = responses.next();
    call.cancel("the first response is enough", null);
    return first;
  }

  /** GHSA-vjg6-93fv-qv64: such a login was reported as a wrong password. */
  @Test
  void aLoginOfAUserWithoutAPasswordSaysSo() {
    assertThatThrownBy(() -> login("root", ""))
        .hasMessageContaining(EtcdError.NO_PASSWORD_USER.message());
  }

  /** CVE-2021-28235 (the log) and GHSA-528j-9r78-wffx (the WAL). */
  @Test
  void passwordsAreInNeitherTheLogNorTheDataDirectory() throws IOException {
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    Logger log = (Logger) LoggerFactory.getLogger("kontiki");
    Level before = log.getLevel();
    appender.start();
    log.addAppender(appender);
    log.setLevel(Level.TRACE);
    String token;
    try {
      call(root, AuthGrpc.getUserAddMethod(), "name:'bob-the-user' password:'swordfish-1'");
      var change = AuthGrpc.getUserChangePasswordMethod();
      call(root, change, "name:'bob-the-user' password:'swordfish-2'");
      assertThatThrownBy(() -> login("bob-the-user", "swordfish-3"))
          .hasMessageContaining(EtcdError.AUTH_FAILED.message());
      token = login("bob-the-user", "swordfish-2");
      call(withToken(token), AuthGrpc.getUserGetMethod(), "name:'bob-the-user'");
    } finally {
      log.setLevel(before);
      log.detachAppender(appender);
    }
    assertThat(String.join("\n", lines))
        .contains("bob-the-user")
        .doesNotContain("swordfish", token);
    assertThat(filesContain("bob-the-user")).isTrue();
    assertThat(filesContain("swordfish")).isFalse();
  }

  private static boolean filesContain(String text) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("m1"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
          return true;
        }
      }
    }
    return false;
  }
}
