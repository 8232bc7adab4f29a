package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.AuthnAuditLimitSettings;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.TestClient;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit events and metrics of a streaming connection. */
class ExecAuditTest {
  private static final String EXEC = "/api/v1/namespaces/default/pods/p/exec";
  private static final String CAT = EXEC + "?command=cat&stdin=true&stdout=true";
  private static final String POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      rules:
      - {level: Request, resources: [{group: "", resources: [pods/exec]}]}
      """;

  @TempDir Path directory;

  private static List<JsonObject> events(Path log) throws IOException {
    return Files.readAllLines(log).stream().map(Json::parseObject).toList();
  }

  private static String open(TestClient client) throws Exception {
    return client
        .text("/metrics")
        .lines()
        .filter(line -> line.startsWith("apiserver_longrunning_requests{"))
        .filter(line -> line.contains("subresource=\"exec\""))
        .findFirst()
        .orElse("none");
  }

  @Test
  void auditsExecAtStartAndCompletion() throws Exception {
    Path log = directory.resolve("audit.log");
    Path policy = Files.writeString(directory.resolve("policy.yaml"), POLICY);
    AuditConfiguration.File file =
        new AuditConfiguration.File(
            log, 1 << 20, 0, Duration.ZERO, AuditConfiguration.Mode.BLOCKING);
    AuditConfiguration audit = new AuditConfiguration(policy, file, null);
    AuthnAuditLimitSettings access =
        TestApiServer.access(600, AuthenticationSettings.DEFAULT, audit);
    try (TestApiServer server =
            TestApiServer.start(
                directory, EtcdProcess.createPki(directory), new MemoryStorage(), access);
        TestClient client = new TestClient(server);
        FakeKubelet node = new FakeKubelet(server.pki())) {
      node.register(client);
      TestPods.inDefault(client).create("p", "10.1.1.1", 7, "],'nodeName':'kn1'");
      try (WebSocketClient exec = new WebSocketClient(server, CAT, "v5.channel.k8s.io")) {
        assertThat(exec.receive()).isNotEmpty();
        assertThat(open(client)).contains("verb=\"CONNECT\"").endsWith(" 1");
        assertThat(events(log))
            .extracting(event -> event.string("stage"))
            .containsExactly("RequestReceived", "ResponseStarted");
      }
      client.get(EXEC).rejected(400);
    }
    assertThat(events(log))
        .extracting(
            event -> event.string("stage") + " " + event.integerAt("responseStatus", "code"))
        .containsExactlyInAnyOrder(
            "RequestReceived null",
            "ResponseStarted 101",
            "ResponseComplete 101",
            "RequestReceived null",
            "ResponseStarted 400",
            "ResponseComplete 400");
    JsonObject started = events(log).get(1);
    assertThat(started.string("verb")).isEqualTo("get");
    assertThat(started.string("requestURI")).isEqualTo(CAT);
    assertThat(started.at("objectRef", "subresource")).isEqualTo("exec");
  }
}
