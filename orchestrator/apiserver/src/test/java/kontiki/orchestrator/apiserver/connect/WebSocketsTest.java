package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.transport.TlsIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WebSocket features that kubectl uses only with a terminal, or not at all. */
class WebSocketsTest {
  private static final String EXEC = "/api/v1/namespaces/default/pods/p/exec?command=";
  private static final String NEWEST = "v5.channel.k8s.io";
  private static final int CLOSE = 255;
  private static final int STDIN = 0;
  private static final int RESIZE = 4;
  private static final int LARGE_SIZE = 4_000;

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static FakeKubelet node;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    node = new FakeKubelet(server.pki());
    node.register(client);
    TestPods.inDefault(client).create("p", "10.1.1.1", 7, "],'nodeName':'kn1'");
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
    node.close();
  }

  private static String text(byte[] message) {
    return message[0] + new String(message, 1, message.length - 1, StandardCharsets.UTF_8);
  }

  @Test
  void closeSignalClosesStdin() throws Exception {
    String path = EXEC + "cat&stdin=true&stdout=true";
    try (WebSocketClient exec = new WebSocketClient(server, path, "v4.channel.k8s.io, " + NEWEST)) {
      assertThat(exec.connection().headers().first("sec-websocket-protocol")).contains(NEWEST);
      assertThat(text(exec.receive())).isEqualTo("1");
      exec.sendInParts(STDIN, "one ", "two");
      assertThat(text(exec.receive()) + text(exec.receive())).isEqualTo("1one 1two");
      exec.send(CLOSE, "\0");
      assertThat(text(exec.receive())).startsWith("3{").contains("Success");
    }
  }

  @Test
  void resizesTerminal() throws Exception {
    String path = EXEC + "size&stdout=true&stderr=true&tty=true";
    try (WebSocketClient exec = new WebSocketClient(server, path, NEWEST)) {
      assertThat(text(exec.receive())).isEqualTo("1");
      exec.send(RESIZE, "{\"Width\":80,\"Height\":24}");
      assertThat(text(exec.receive())).isEqualTo("1{\"Width\":80,\"Height\":24}");
    }
  }

  private static String utf8(byte[] message) {
    return new String(message, StandardCharsets.UTF_8);
  }

  /** The JavaScript client offers exec-only subprotocols for port forwarding. */
  @Test
  void leavesPortForwardProtocolToRuntime() throws Exception {
    String path = "/api/v1/namespaces/default/pods/p/portforward?ports=80";
    try (WebSocketClient ports =
        new WebSocketClient(server, path, NEWEST + ", v4.channel.k8s.io, channel.k8s.io")) {
      assertThat(ports.connection().headers().first("sec-websocket-protocol"))
          .contains("v4.channel.k8s.io");
      assertThat(text(ports.receive())).startsWith("1port ").contains("80");
    }
  }

  @Test
  void streamsLogsAsMessages() throws Exception {
    String path = "/api/v1/namespaces/default/pods/p/log?tailLines=1";
    String log = "GET /containerLogs/default/p/c?tailLines=1";
    try (WebSocketClient binary = new WebSocketClient(server, path, "binary.k8s.io")) {
      assertThat(binary.receive()).isEmpty();
      assertThat(utf8(binary.receive())).isEqualTo(log);
    }
    try (WebSocketClient text = new WebSocketClient(server, path, "base64.binary.k8s.io")) {
      assertThat(text.receive()).isEmpty();
      assertThat(utf8(Base64.getDecoder().decode(text.receive()))).isEqualTo(log);
    }
  }

  @Test
  void logStreamStopsWhenReaderDisconnects() throws Exception {
    String path = "/api/v1/namespaces/default/pods/p/log?follow=true";
    try (WebSocketClient reader = new WebSocketClient(server, path, "binary.k8s.io")) {
      assertThat(reader.receive()).isEmpty();
      assertThat(utf8(reader.receive())).isEqualTo("first");
      reader.sendClose();
      assertThat(node.followClosed.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** A browser can send neither a client certificate nor custom headers. */
  @Test
  void acceptsTokenAsSubprotocol() throws Exception {
    client.post("/api/v1/namespaces/default/serviceaccounts", "{'metadata':{'name':'web'}}").ok();
    client
        .post(
            "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
            "{'metadata':{'name':'web'},'roleRef':{'apiGroup':'rbac.authorization.k8s.io',"
                + "'kind':'ClusterRole','name':'cluster-admin'},"
                + "'subjects':[{'kind':'ServiceAccount','name':'web','namespace':'default'}]}")
        .ok();
    String token =
        client
            .post("/api/v1/namespaces/default/serviceaccounts/web/token", "{'spec':{}}")
            .ok()
            .stringAt("status", "token");
    String encoded =
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(token.getBytes(StandardCharsets.UTF_8));
    String protocol = "base64url.bearer.authorization.k8s.io." + encoded;
    TlsIdentity nobody =
        TlsIdentity.trusting(server.pki().caCertificate(CertificateSet.API_SERVER));
    String watch = "/api/v1/namespaces/default/pods?watch=true&resourceVersion=0";
    try (WebSocketClient pods =
        new WebSocketClient(server, nobody, watch, protocol + ", base64.binary.k8s.io")) {
      assertThat(pods.connection().headers().all("sec-websocket-protocol"))
          .containsExactly("base64.binary.k8s.io");
      assertThat(utf8(pods.receive())).startsWith("{\"type\":\"ADDED\"").contains("\"p\"");
    }
    try (WebSocketClient alone = new WebSocketClient(server, nobody, watch, protocol)) {
      assertThat(alone.connection().status()).isEqualTo(401);
    }
    try (WebSocketClient exec =
        new WebSocketClient(
            server, nobody, EXEC + "hello&stdout=1", protocol + ", channel.k8s.io")) {
      assertThat(text(exec.receive())).isEqualTo("1hello");
      assertThat(node.headers.all("sec-websocket-protocol")).containsExactly("channel.k8s.io");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"v4.channel.k8s.io", "channel.k8s.io", "base64.channel.k8s.io"})
  void leavesOlderProtocolsToRuntime(String protocol) throws Exception {
    try (WebSocketClient exec = new WebSocketClient(server, EXEC + "hello&stdout=1", protocol)) {
      assertThat(exec.connection().headers().first("sec-websocket-protocol")).contains(protocol);
      assertThat(text(exec.receive())).isEqualTo("1hello");
    }
  }

  @Test
  @Tag("long")
  void slowReaderAppliesBackpressure() throws Exception {
    String path = EXEC + "flood&command=" + LARGE_SIZE + "&stdout=true";
    try (WebSocketClient exec = new WebSocketClient(server, path, NEWEST)) {
      int written = 0;
      while (node.floodChunks.tryAcquire(1, TimeUnit.SECONDS)) {
        written++;
      }
      assertThat(written)
          .as("chunks written while the receiver is not reading")
          .isBetween(1, LARGE_SIZE / 2);
      long read = 0;
      for (byte[] piece = exec.receive(); piece[0] == 1; piece = exec.receive()) {
        read += piece.length - 1;
      }
      assertThat(read).isEqualTo((long) LARGE_SIZE * FakeKubelet.PIECE_BYTES);
    }
  }
}
