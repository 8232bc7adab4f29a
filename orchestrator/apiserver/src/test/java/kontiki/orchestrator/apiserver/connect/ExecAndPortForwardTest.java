package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.KubectlRunner;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Exec and port-forward with real kubectl binaries: the oldest over SPDY, the newest over
 * WebSockets.
 */
class ExecAndPortForwardTest {
  private static final Pattern FORWARDED = Pattern.compile("127\\.0\\.0\\.1:(\\d+) -> 7");
  private static final int FLOOD_PIECES = 600;

  @TempDir static Path directory;

  private static TestApiServer server;
  private static TestClient client;
  private static FakeKubelet node;
  private static Path admin;

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    client = new TestClient(server);
    node = new FakeKubelet(server.pki());
    node.register(client);
    admin = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    TestPods pods = TestPods.inDefault(client);
    pods.create("p", "10.1.1.1", 7, "],'nodeName':'kn1'");
    pods.create("two", "10.1.1.2", 7, ",{'name':'d','image':'i'}],'nodeName':'kn1'");
    pods.create("waiting", "10.1.1.3", 7, "]");
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
    node.close();
  }

  static List<KubectlRunner> kubectls() {
    return KubectlRunner.oldestAndNewest().stream()
        .map(each -> new KubectlRunner(each, admin, directory, "default"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void execReturnsOutputAndExits(KubectlRunner kubectl) throws Exception {
    kubectl.run("exec", "p", "--", "echo", "a b", "c&d=e").ok().outputContains("a b c&d=e\n");
    KubectlRunner.Result failed = kubectl.run("exec", "p", "--", "exit", "7");
    assertThat(failed.code()).isEqualTo(7);
    failed.outputContains("it failed", "command terminated with exit code 7");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void execReadsStdinUntilEof(KubectlRunner kubectl) throws Exception {
    String much = "all work and no play\n".repeat(20_000);
    assertThat(kubectl.runWithInput(much, "exec", "-i", "p", "--", "cat").ok().output())
        .isEqualTo(much);
    assertThat(kubectl.runWithInput("to a process\n", "attach", "-i", "p").ok().output())
        .contains("to a process\n");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void execStreamsLargeOutput(KubectlRunner kubectl) throws Exception {
    KubectlRunner.Result run =
        kubectl.run("exec", "p", "--", "flood", Integer.toString(FLOOD_PIECES));
    assertThat(run.ok().output()).hasSize(FLOOD_PIECES * FakeKubelet.PIECE_BYTES);
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void reportsWhyConnectionFailed(KubectlRunner kubectl) throws Exception {
    kubectl.run("exec", "p", "--", "gone").fails().outputContains("container not found (\"c\")");
    kubectl.run("exec", "none", "--", "echo").fails().outputContains("pods \"none\" not found");
    kubectl
        .run("exec", "waiting", "--", "echo")
        .fails()
        .outputContains("pod waiting does not have a host assigned");
    kubectl
        .run("exec", "p", "-c", "other", "--", "echo")
        .fails()
        .outputContains("container other is not valid for pod p");
  }

  @ParameterizedTest
  @MethodSource("kubectls")
  void forwardsPort(KubectlRunner kubectl) throws Exception {
    Process forwarding =
        new ProcessBuilder(
                kubectl.kubectl().toString(),
                "--kubeconfig=" + kubectl.kubeconfig(),
                "port-forward",
                "pod/p",
                ":7")
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output =
        new BufferedReader(
            new InputStreamReader(forwarding.getInputStream(), StandardCharsets.UTF_8))) {
      Matcher address = FORWARDED.matcher(output.readLine());
      assertThat(address.find()).isTrue();
      int port = Integer.parseInt(address.group(1));
      assertThat(request(port, "hello")).isEqualTo("7 heard hello");
      assertThat(request(port, "again")).isEqualTo("7 heard again");
    } finally {
      forwarding.destroy();
    }
  }

  private static String request(int port, String text) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void readOnlyUserCannotExec() throws Exception {
    client
        .post(
            "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles",
            "{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'Role','metadata':{'name':'reader'},"
                + "'rules':[{'apiGroups':[''],'resources':['*'],'verbs':['get']}]}")
        .ok();
    client
        .post(
            "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
            "{'apiVersion':'rbac.authorization.k8s.io/v1','kind':'RoleBinding','metadata':{'name':'reader'},"
                + "'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'Role','name':'reader'},"
                + "'subjects':[{'kind':'User','apiGroup':'rbac.authorization.k8s.io','name':'eve'}]}")
        .ok();
    String exec = "/api/v1/namespaces/default/pods/p/exec?command=echo&stdout=true";
    TestClient eve = client.as("eve");
    assertThat(eve.get(exec).rejected(403)).contains("cannot create resource \"pods/exec\"");
    assertThat(client.get(exec).rejected(400)).isEqualTo("Upgrade request required");
  }

  @Test
  void multiContainerPodRequiresContainerName() throws Exception {
    assertThat(client.get("/api/v1/namespaces/default/pods/two/exec?command=echo").rejected(400))
        .isEqualTo("a container name must be specified for pod two, choose one of: [c d]");
  }

  @Test
  void fetchesLogsFromKubelet() throws Exception {
    KubectlRunner kubectl = kubectls().getLast();
    kubectl
        .run("logs", "p", "--tail=3")
        .ok()
        .outputContains("GET /containerLogs/default/p/c?tailLines=3");
  }
}
