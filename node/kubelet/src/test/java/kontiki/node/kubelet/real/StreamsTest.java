package kontiki.node.kubelet.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EphemeralContainer;
import io.fabric8.kubernetes.api.model.EphemeralContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.pki.transport.HttpsClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests exec, attach and port forwarding on a real containerd, calling the kubelet as the API
 * server does.
 */
@Timeout(120)
class StreamsTest {
  private static final String COMMANDS = "v4.channel.k8s.io";
  private static final String PORTS = "portforward.k8s.io";

  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;

  @BeforeAll
  static void startPod() throws Exception {
    fixture =
        SinglePodNodeFixture.start(
            "web",
            new PodSpecBuilder()
                .addToContainers(
                    new ContainerBuilder().withName("kubia").withImage("kontiki/kubia").build(),
                    new ContainerBuilder(
                            shell(
                                "echo",
                                "while read line; do echo \"heard $line\"; done; sleep 1000"))
                        .withStdin(true)
                        .build())
                .build());
    kubelet = fixture.kubelet();
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (fixture != null) {
      fixture.close();
    }
  }

  private static SpdyClient commands(String path) throws Exception {
    return new SpdyClient(kubelet.apiServer(), kubelet.address(path), COMMANDS);
  }

  @Test
  void execReturnsOutputAndExitCode() throws Exception {
    String line = "echo%20out;%20echo%20err%20%3E%262;%20exit%203";
    String uid = kubelet.pods().get("web").getMetadata().getUid();
    for (String pod : List.of("web", "web/" + uid)) {
      try (SpdyClient client =
          commands(
              "/exec/default/%s/kubia?output=1&error=1&command=sh&command=-c&command=%s"
                  .formatted(pod, line))) {
        SpdyClient.Stream status = client.open("error");
        SpdyClient.Stream out = client.open("stdout");
        SpdyClient.Stream errors = client.open("stderr");
        assertThat(out.readAll()).asString().isEqualTo("out\n");
        assertThat(errors.readAll()).asString().isEqualTo("err\n");
        assertThat(status.readAll())
            .asString()
            .contains(
                "\"reason\":\"NonZeroExitCode\"", "{\"reason\":\"ExitCode\",\"message\":\"3\"}");
        assertThat(client.awaitClose()).isTrue();
      }
    }
  }

  @Test
  void streamsLargeInputAndOutputUnchanged() throws Exception {
    byte[] much = new byte[24 << 20];
    new Random(1).nextBytes(much);
    try (SpdyClient client = commands("/exec/default/web/kubia?input=1&output=1&command=cat")) {
      SpdyClient.Stream status = client.open("error");
      SpdyClient.Stream in = client.open("stdin");
      SpdyClient.Stream out = client.open("stdout");
      for (int at = 0; at < much.length; at += 1 << 20) {
        in.write(Arrays.copyOfRange(much, at, at + (1 << 20)), false);
      }
      in.write(new byte[0], true);
      assertThat(out.readAll()).isEqualTo(much);
      assertThat(status.readAll()).asString().contains("\"status\":\"Success\"");
    }
  }

  @Test
  void attachConnectsToMainProcess() throws Exception {
    try (SpdyClient client = commands("/attach/default/web/echo?input=1&output=1")) {
      client.open("error");
      SpdyClient.Stream in = client.open("stdin");
      SpdyClient.Stream out = client.open("stdout");
      in.write("hello\n".getBytes(UTF_8), false);
      KubeletUnderTest.await(
          () -> "no response", () -> out.receivedSoFar().equals("heard hello\n"));
    }
  }

  @Test
  void ephemeralContainerSupportsAttachSeesTargetAndRunsOnce() throws Exception {
    EphemeralContainer debug =
        new EphemeralContainerBuilder()
            .withName("debug")
            .withImage("kontiki/kubia")
            .withCommand("/bin/sh", "-c", "read line; tr '\\0' ' ' < /proc/1/cmdline; exit 4")
            .withStdin(true)
            .withTargetContainerName("echo")
            .build();
    kubelet.pods().mergePatch("web", Map.of("spec", Map.of("ephemeralContainers", List.of(debug))));
    kubelet.await(
        "web", "debugging", pod -> state(pod).map(ContainerState::getRunning).isPresent());
    try (SpdyClient client = commands("/attach/default/web/debug?input=1&output=1")) {
      client.open("error");
      SpdyClient.Stream in = client.open("stdin");
      SpdyClient.Stream out = client.open("stdout");
      in.write("go\n".getBytes(UTF_8), false);
      KubeletUnderTest.await(
          () -> "not the target's process: " + out.receivedSoFar(),
          () -> out.receivedSoFar().contains("while read line; do echo"));
    }
    Pod ended =
        kubelet.await(
            "web", "debugged", pod -> state(pod).map(ContainerState::getTerminated).isPresent());
    assertThat(state(ended).orElseThrow().getTerminated().getExitCode()).isEqualTo(4);
    assertThat(KubeletUnderTest.ready(ended)).isTrue();
    assertThat(kubelet.text("/containerLogs/default/web/debug")).contains("while read line");
  }

  /** Returns the state of the pod's ephemeral container, if reported. */
  private static Optional<ContainerState> state(Pod pod) {
    return pod.getStatus().getEphemeralContainerStatuses().stream()
        .map(ContainerStatus::getState)
        .findFirst();
  }

  @Test
  void supportsWebSockets() throws Exception {
    Map<Integer, ByteArrayOutputStream> channels = new ConcurrentHashMap<>();
    CompletableFuture<Integer> closed = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            int channel = data.get();
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            channels.computeIfAbsent(channel, n -> new ByteArrayOutputStream()).writeBytes(bytes);
            socket.request(1);
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(status);
            return CompletableFuture.completedFuture(null);
          }
        };
    URI address = kubelet.address("/exec/default/web/kubia?output=1&command=echo&command=hello");
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(kubelet.apiServer().sslContext()).build()) {
      WebSocket socket =
          client
              .newWebSocketBuilder()
              .subprotocols(COMMANDS)
              .buildAsync(URI.create(address.toString().replace("https", "wss")), listener)
              .get(20, TimeUnit.SECONDS);
      assertThat(closed.get(20, TimeUnit.SECONDS)).isEqualTo(WebSocket.NORMAL_CLOSURE);
      socket.abort();
    }
    assertThat(channels.get(1).toString(UTF_8)).isEqualTo("hello\n");
    assertThat(channels.get(3).toString(UTF_8)).contains("\"status\":\"Success\"");
  }

  @Test
  void forwardsMultipleConnectionsUntilPodIsDeleted() throws Exception {
    kubelet.create(
        "gone",
        new PodSpecBuilder()
            .withTerminationGracePeriodSeconds(1L)
            .addToContainers(
                new ContainerBuilder().withName("kubia").withImage("kontiki/kubia").build())
            .build());
    kubelet.await("gone", "ready", KubeletUnderTest::ready);
    try (SpdyClient client =
        new SpdyClient(kubelet.apiServer(), kubelet.address("/portForward/default/gone"), PORTS)) {
      KubeletUnderTest.await(
          () -> "kubia does not respond", () -> hit(client, 100).contains("You've hit gone"));
      List<SpdyClient.Stream> responses = new ArrayList<>();
      for (int request = 0; request < 5; request++) {
        responses.add(request(client, request));
      }
      for (SpdyClient.Stream response : responses) {
        assertThat(response.readAll()).asString().contains("You've hit gone");
      }
      kubelet.delete("gone");
      assertThat(client.awaitClose()).isTrue();
    }
    kubelet.awaitGone("gone");
  }

  private static String hit(SpdyClient client, int request) throws Exception {
    return new String(request(client, request).readAll(), UTF_8);
  }

  private static SpdyClient.Stream request(SpdyClient client, int request) throws Exception {
    String id = Integer.toString(request);
    client
        .open(Map.of("streamtype", "error", "port", "8080", "requestid", id))
        .write(new byte[0], true);
    SpdyClient.Stream data =
        client.open(Map.of("streamtype", "data", "port", "8080", "requestid", id));
    data.write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8), false);
    return data;
  }

  @Test
  void returnsCommandOutputInSingleResponse() throws Exception {
    assertThat(kubelet.text("/run/default/web/kubia?cmd=echo%20a%20b")).isEqualTo("a b\n");
    assertThat(kubelet.text("/run/default/web/kubia?cmd=false"))
        .isEqualTo("command 'false' exited with 1: \n");
  }

  @Test
  void rejectsInvalidRequestsWithReason() throws Exception {
    String exec = "/exec/default/web/kubia?output=1&command=true";
    assertRejected(400, "Upgrade request required", exec);
    assertRejected(
        400, "you must specify at least 1 of stdin, stdout, stderr", "/exec/default/web/kubia");
    assertRejected(404, "pod does not exist", "/exec/default/nobody/kubia?output=1");
    assertRejected(404, "pod does not exist", "/exec/default/web/other-uid/kubia?output=1");
    assertRejected(500, "container not found (\"other\")", "/exec/default/web/other?output=1");
    try (HttpsClient aNode = HttpsClient.create(kubelet.nodeIdentity())) {
      HttpResponse<InputStream> response =
          aNode.send(HttpRequest.newBuilder(kubelet.address(exec)).build());
      assertThat(response.statusCode()).isEqualTo(403);
      assertThat(response.body().readAllBytes())
          .asString()
          .isEqualTo(
              "Forbidden (user=system:node:n1, verb=get, resource=nodes,"
                  + " subresource(s)=[proxy])\n");
    }
  }

  private static void assertRejected(int status, String reason, String path) throws Exception {
    HttpResponse<InputStream> response = kubelet.get(path);
    assertThat(response.body().readAllBytes()).asString().isEqualTo(reason + "\n");
    assertThat(response.statusCode()).isEqualTo(status);
  }
}
