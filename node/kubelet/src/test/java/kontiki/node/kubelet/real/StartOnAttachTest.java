package kontiki.node.kubelet.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.node.kubelet.KubeletUnderTest.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import kontiki.node.kubelet.KubeletUnderTest;
import kontiki.orchestrator.objects.StartOnAttach;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.UpgradedConnection;
import kontiki.pki.transport.streams.SpdyConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests commands that start when their client attaches, on a real containerd. */
@Timeout(120)
class StartOnAttachTest {
  private static SinglePodNodeFixture fixture;
  private static KubeletUnderTest kubelet;
  private static HttpsClient https;

  private record Output(ByteArrayOutputStream stdout, String stderr) {}

  @BeforeAll
  static void startPods() throws Exception {
    fixture =
        SinglePodNodeFixture.start(
            "plain",
            new PodSpecBuilder().addToContainers(shell("main", "exec sleep 1000")).build());
    kubelet = fixture.kubelet();
    https = HttpsClient.createHttp1(kubelet.apiServer());
    create(
        "copy",
        shell("main", "printf \"pid $$$$ $WORD\\r\\n\" >/dev/stderr; cat; exit 7")
            .edit()
            .withStdin(true)
            .withStdinOnce(true)
            .addNewEnv()
            .withName("WORD")
            .withValue("set")
            .endEnv()
            .withNewSecurityContext()
            .withRunAsUser(1000L)
            .withReadOnlyRootFilesystem(true)
            .endSecurityContext()
            .build());
    create("brief", command("printf", "a\\0\\r\\nb"));
    create("absent", command("absent"));
    create("abandoned", command("head", "-c", "20000000", "/dev/zero"));
  }

  @AfterAll
  static void stopNode() throws Exception {
    if (fixture != null) {
      https.close();
      fixture.close();
    }
  }

  private static Container command(String... words) {
    return new ContainerBuilder(shell("main", "")).withCommand(words).withArgs().build();
  }

  private static void create(String name, Container container) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace("default")
            .addToAnnotations(StartOnAttach.KEY, "true")
            .endMetadata()
            .withNewSpec()
            .withNodeName(KubeletUnderTest.NODE)
            .withRestartPolicy("Never")
            .withAutomountServiceAccountToken(false)
            .addToContainers(container)
            .endSpec()
            .build();
    kubelet.pods().create(pod);
  }

  private static UpgradedConnection attach(String name) throws IOException {
    kubelet.await(name, "running", KubeletUnderTest::ready);
    Headers headers =
        Headers.of(
            "connection", "Upgrade",
            "upgrade", "SPDY/3.1",
            "content-length", "0",
            "x-stream-protocol-version", StartOnAttach.PROTOCOL);
    return https.upgrade(
        new UpgradedConnection.Request(
            "POST", kubelet.address("/attach/default/" + name + "/main?output=1"), headers));
  }

  private static Output read(UpgradedConnection upgraded) throws IOException {
    ByteArrayOutputStream stdout = new ByteArrayOutputStream();
    ByteArrayOutputStream stderr = new ByteArrayOutputStream();
    try (SpdyConnection connection = new SpdyConnection(upgraded)) {
      for (int open = 2; open > 0; ) {
        SpdyConnection.Data data = Objects.requireNonNull(connection.read());
        (data.stream() == StartOnAttach.STDOUT_STREAM ? stdout : stderr).write(data.content());
        open -= data.last() ? 1 : 0;
      }
    }
    return new Output(stdout, stderr.toString(UTF_8));
  }

  private static int exitCode(String name) {
    return kubelet
        .await(name, "exited", pod -> pod.getStatus().getPhase().matches("Succeeded|Failed"))
        .getStatus()
        .getContainerStatuses()
        .getFirst()
        .getState()
        .getTerminated()
        .getExitCode();
  }

  @Test
  void copiesLargeBinaryDataAsPid1ForOneClientOnly() throws Exception {
    byte[] data = new byte[8 << 20];
    new Random(1).nextBytes(data);
    UpgradedConnection output = attach("copy");
    try (UpgradedConnection second = attach("copy")) {
      assertThat(second.status()).isEqualTo(409);
    }
    try (SpdyClient client =
        new SpdyClient(
            kubelet.apiServer(),
            kubelet.address("/attach/default/copy/main?input=1"),
            "v4.channel.k8s.io")) {
      client.open("error");
      SpdyClient.Stream in = client.open("stdin");
      var sent =
          CompletableFuture.runAsync(() -> {
            try {
              in.write(data, true);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
      Output received = read(output);
      sent.get();
      assertThat(received.stdout().toByteArray()).isEqualTo(data);
      assertThat(received.stderr()).isEqualTo("pid 1 set\r\n");
    }
    assertThat(exitCode("copy")).isEqualTo(7);
  }

  @Test
  void keepsTheOutputOfACommandThatExitsAtOnceAndDoesNotLogIt() throws Exception {
    UpgradedConnection output = attach("brief");
    assertThat(exitCode("brief")).isZero();
    assertThat(read(output).stdout().toString(UTF_8)).isEqualTo("a\0\r\nb");
    assertThat(KubeletUnderTest.is(kubelet.pods().get("brief"), StartOnAttach.KEY)).isTrue();
    assertThat(kubelet.text("/containerLogs/default/brief/main"))
        .isEqualTo("The command starts when its client attaches, and its output is not logged.\n");
  }

  @Test
  void reportsAMissingProgram() throws Exception {
    assertThat(read(attach("absent")).stderr()).startsWith("cannot start \"absent\"");
    assertThat(exitCode("absent")).isEqualTo(1);
  }

  @Test
  void commandFinishesAfterItsClientDisconnects() throws Exception {
    attach("abandoned").close();
    assertThat(exitCode("abandoned")).isZero();
  }

  @Test
  void refusesAPodThatDidNotAskForIt() throws Exception {
    try (UpgradedConnection refused = attach("plain")) {
      assertThat(refused.status()).isEqualTo(409);
    }
    assertThat(KubeletUnderTest.is(kubelet.pods().get("plain"), StartOnAttach.KEY)).isFalse();
  }
}
