package kontiki.integration.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestBackendServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.logs.ScriptedKubelet;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.LogRecord;
import kontiki.orchestrator.logs.NodeLogRequest;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.HttpsClient;
import kontiki.pki.transport.TlsServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code kontiki ctl logs} against a real API server, with and without log search. */
@ResourceLock(Resources.SYSTEM_OUT)
class CtlLogsTest {
  private static final Map<String, String> POD_LOGS =
      Map.of(
          "web-1",
          """
          2026-01-01T00:00:01.5Z one
          2026-01-01T00:00:03Z java.lang.Error: three
          2026-01-01T00:00:03Z \tat Main.run
          """,
          "web-2",
          "2026-01-01T00:00:02Z {\"level\":\"error\"}\n");

  @TempDir static Path directory;
  private static TestApiServer server;
  private static ScriptedKubelet kubelet;
  private static Path kubeconfig;
  private static String uid;

  private record Result(int code, String out, String err) {}

  @BeforeAll
  static void start() throws Exception {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    kubelet = new ScriptedKubelet(server.pki());
    try (TestClient admin = new TestClient(server)) {
      kubelet.register(admin, "kn1");
      uid = admin.get("/api/v1/namespaces/default").ok().ensureObject("metadata").string("uid", "");
      admin.post("/api/v1/namespaces/default/serviceaccounts", "{'metadata':{'name':'web'}}").ok();
      String pods = "/api/v1/namespaces/default/pods";
      String pod =
          """
          {'metadata':{'name':'%s','labels':{'app':'web','pod-template-hash':'h'},'ownerReferences':
            [{'apiVersion':'apps/v1','kind':'ReplicaSet','name':'web-h','uid':'u','controller':true}]},
           'spec':{'nodeName':'kn1','serviceAccountName':'web','containers':[{'name':'main','image':'i'}]}}
          """;
      String status = "{'status':{'containerStatuses':[{'name':'main','state':{'running':{}}}]}}";
      for (String name : POD_LOGS.keySet()) {
        admin.post(pods, String.format(pod, name)).ok();
        admin.patch(pods + "/" + name + "/status", "merge-patch", status).ok();
      }
    }
  }

  @AfterAll
  static void stop() {
    server.close();
    kubelet.close();
  }

  private static Result logs(String arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter text = new StringWriter();
    PrintWriter err = new PrintWriter(text, true);
    PrintStream original = System.out;
    System.setOut(new PrintStream(out, true, UTF_8));
    try {
      String line = "ctl --kubeconfig=" + kubeconfig + " -n default logs " + arguments;
      int code = Main.run(err, err, line.strip().split(" "));
      return new Result(code, out.toString(UTF_8), text.toString());
    } finally {
      System.setOut(original);
    }
  }

  private static LogRecord line(String pod, String text) {
    return ScriptedKubelet.line(1, "default", uid, pod, text);
  }

  private static void servePodLogsOnly() {
    kubelet.handles(exchange -> {
      String[] path = exchange.path().split("/");
      boolean known = path[1].equals("containerLogs");
      exchange.respond(known ? 200 : 404, known ? POD_LOGS.getOrDefault(path[3], "") : "not found");
    });
  }

  @Test
  void searchesAWorkloadThatNoLongerExists() {
    kubelet.sends(line("gone-1", "a\n\tat b"));
    assertThat(logs("deploy/gone"))
        .isEqualTo(new Result(0, "[pod/gone-1/main] a\n[pod/gone-1/main] \tat b\n", ""));
    assertThat(kubelet.requests.remove().query().parameters())
        .isEqualTo(Map.of("owner", List.of("Deployment/gone")));
    assertThat(logs("job/gone --prefix=false").out()).isEqualTo("a\n\tat b\n");
    assertThat(logs("gone-1 -f").out()).isEqualTo("a\n\tat b\n");
    assertThat(logs("-A --timestamps").out())
        .startsWith("[default/pod/gone-1/main] 1970-01-01T00:00:01.000000000Z a\n");
    assertThat(Json.parseObject(logs("-o json").out()).string("node")).isEqualTo("kn1");
  }

  @Test
  void searchesAFailedJobWhosePodsAreGone() throws Exception {
    String jobs = "/apis/batch/v1/namespaces/default/jobs";
    try (TestClient admin = new TestClient(server)) {
      admin
          .post(
              jobs,
              "{'metadata':{'name':'failed'},'spec':{'template':{'spec':{'restartPolicy':'OnFailure',"
                  + "'containers':[{'name':'main','image':'i'}]}}}}")
          .ok();
      admin
          .patch(
              jobs + "/failed/status",
              "merge-patch",
              "{'status':{'conditions':[{'type':'FailureTarget','status':'True'}]}}")
          .ok();
    }
    kubelet.sends(line("failed-1", "why"));
    assertThat(logs("job/failed")).isEqualTo(new Result(0, "[pod/failed-1/main] why\n", ""));
  }

  @Test
  void anUnknownNameWithoutLogsIsAnError() {
    kubelet.sends();
    for (String name : List.of("typo", "deploy/typo", "job/typo")) {
      assertThat(logs(name))
          .matches(result -> result.code() == 1 && result.err().contains("\"typo\" not found"));
    }
    assertThat(logs("deploy/typo --grep x")).isEqualTo(new Result(0, "", ""));
  }

  @Test
  void anUnknownWorkloadIsAnErrorAlsoIfANodeFailsOrWithFollow() {
    kubelet.handles(exchange -> exchange.respond(500, "broken"));
    for (String arguments : List.of("deploy/typo", "deploy/typo -f")) {
      Result result = logs(arguments);
      assertThat(result.err()).contains("Warning: node kn1", "\"typo\" not found");
      assertThat(result.code()).isOne();
    }
  }

  @Test
  void anIncompleteResultHasExitCode3() {
    kubelet.sends(
        line("web-1", "a"), new LogItem.Warning(LogItem.Reason.Truncated, "", "too much"));
    assertThat(logs("web-1 --grep a"))
        .isEqualTo(new Result(3, "a\n", "Warning: node kn1: too much\n"));
    servePodLogsOnly();
    assertThat(logs("--grep a"))
        .isEqualTo(
            new Result(3, "", "Warning: node kn1: the kubelet does not support log search\n"));
    assertThat(logs("--purge --all").err()).contains("the retained logs of all pods", "use --yes");
    assertThat(kubelet.requests).isEmpty();
    assertThat(logs("--purge --all --yes").code()).isEqualTo(3);
  }

  @Test
  void aPurgeShowsTheSizeBeforeItAsks() {
    List<String> paths = new CopyOnWriteArrayList<>();
    kubelet.handles(exchange -> {
      paths.add(exchange.path());
      exchange.respond(200, "{\"files\":2,\"bytes\":3072}");
    });
    assertThat(logs("--purge --all").err()).containsPattern("namespace default +3.0 KiB\n");
    assertThat(paths).containsExactly(NodeLogRequest.SIZE_PATH);

    servePodLogsOnly();
    assertThat(logs("--purge --all").err()).contains("namespace default\n");
  }

  @Test
  void aPodOrASelectorAloneIsPrintedUnchanged() {
    servePodLogsOnly();
    assertThat(logs("web-1")).isEqualTo(new Result(0, POD_LOGS.get("web-1"), ""));
    assertThat(logs("-l app=web").out()).isEqualTo(POD_LOGS.get("web-1") + POD_LOGS.get("web-2"));
  }

  @Test
  void readsPodLogsIfAKubeletHasNoSearch() {
    servePodLogsOnly();
    Result result = logs("deploy/web --prefix=false");
    assertThat(result.out())
        .isEqualTo("one\n{\"level\":\"error\"}\njava.lang.Error: three\n\tat Main.run\n");
    assertThat(result.err()).contains("deleted pods");
    assertThat(result.code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "--grep (",
        "--grep x -p",
        "-i",
        "-o yaml",
        "--search --yes",
        "--purge --yes",
        "web-1 --purge --all --yes",
        "--purge --all --yes --grep x",
        "--purge --all --yes --since 1h",
        "--until 5m -f",
        "--field level",
        "web-1 -l a=b"
      })
  void rejectsInvalidCommandLines(String arguments) {
    kubelet.sends();
    assertThat(logs(arguments).code()).isEqualTo(2);
    assertThat(kubelet.requests).isEmpty();
  }

  /** Kubernetes responds with 404 to an administrator, and with 403 to other users. */
  @ParameterizedTest
  @ValueSource(ints = {403, 404})
  void filtersOnTheClientIfTheServerHasNoSearch(int code) throws Exception {
    servePodLogsOnly();
    Path direct = kubeconfig;
    try (HttpsClient https = HttpsClient.create(TestClient.admin(server.pki()));
        TlsServer older =
            TestBackendServer.with(server.pki())
                .http(exchange -> relay(https, exchange, code))
                .start()) {
      String url = "https://127.0.0.1:" + older.addresses().getFirst().getPort();
      kubeconfig =
          Files.writeString(
              directory.resolve("older"), Files.readString(direct).replace(server.url(), url));
      Result result = logs("-l app=web --field level=error");
      assertThat(result.out()).isEqualTo("[pod/web-2/main] {\"level\":\"error\"}\n");
      assertThat(result.err()).contains("deleted pods");
      assertThat(logs("web-1 --grep MAIN -i --join-stack-traces").out())
          .isEqualTo("java.lang.Error: three\n\tat Main.run\n");
      assertThat(logs("-A --until 2026-01-01T00:00:03Z --tail 1").out())
          .startsWith("[default/pod/web-2/");
      assertThat(logs("deploy/web -f").out().lines()).hasSize(4);
      assertThat(logs("--purge --all --yes").err()).contains("cannot purge");
    } finally {
      kubeconfig = direct;
    }
  }

  private static void relay(HttpsClient https, HttpExchange exchange, int code) throws Exception {
    if (exchange.path().startsWith("/logsearch/")) {
      exchange.respond(code, "{\"kind\":\"Status\",\"message\":\"no such path\",\"details\":{}}");
      return;
    }
    URI url = URI.create(server.url() + exchange.rawPath() + "?" + exchange.rawQuery());
    HttpResponse<String> response =
        https.send(
            HttpRequest.newBuilder(url)
                .header("accept", exchange.header("accept").orElse("*/*"))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    exchange.respond(response.statusCode(), response.body());
  }
}
