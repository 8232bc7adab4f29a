package kontiki.orchestrator.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient.Response;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration;
import kontiki.orchestrator.apiserver.audit.AuditConfiguration.Mode;
import kontiki.orchestrator.apiserver.authentication.AuthenticationSettings;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditTest {
  private static final String POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitManagedFields: true
      rules:
      - {level: None, users: ["system:apiserver"]}
      - {level: Metadata, resources: [{group: "", resources: [secrets]}]}
      - {level: RequestResponse, resources: [{group: ""}]}
      - {level: None}
      """;

  @TempDir Path directory;

  private TestApiServer start(Path log, Mode mode) throws IOException {
    Path policy = Files.writeString(directory.resolve("policy.yaml"), POLICY);
    AuditConfiguration.File file =
        new AuditConfiguration.File(log, 1 << 20, 0, Duration.ZERO, mode);
    AuditConfiguration audit = new AuditConfiguration(policy, file, null);
    return TestApiServer.start(
        directory,
        EtcdProcess.createPki(directory),
        new MemoryStorage(),
        TestApiServer.access(600, AuthenticationSettings.DEFAULT, audit));
  }

  /** Returns the logged events for one kind of request, in order. */
  private static List<JsonObject> events(Path log, String verb, String resource)
      throws IOException {
    return Files.readAllLines(log).stream()
        .map(Json::parseObject)
        .filter(event ->
            verb.equals(event.string("verb"))
                && Objects.equals(resource, event.stringAt("objectRef", "resource")))
        .toList();
  }

  @Test
  void followsPolicyAndRedactsCredentials() throws Exception {
    Path log = directory.resolve("log/audit.log");
    String token;
    try (TestApiServer server = start(log, Mode.BLOCKING);
        TestClient client = new TestClient(server)) {
      String core = "/api/v1/namespaces/default/";
      client
          .post(core + "secrets", "{'metadata':{'name':'s'},'stringData':{'k':'hush-hush'}}")
          .ok();
      client.post(core + "configmaps", "{'metadata':{'name':'c'},'data':{'k':'v'}}").ok();
      client.get(core + "configmaps").ok();
      client.as("ann").get(core + "pods").rejected(403);
      client.get(core + "configmaps/none").rejected(404);
      client.post(core + "serviceaccounts", "{'metadata':{'name':'bot'}}").ok();
      Response made = client.post(core + "serviceaccounts/bot/token", "{'spec':{}}");
      token = String.valueOf(made.ok().stringAt("status", "token"));
    }
    assertThat(Files.readString(log))
        .doesNotContain("hush-hush")
        .doesNotContain(token)
        .doesNotContain("managedFields")
        .contains("REDACTED");
    assertThat(events(log, "create", "secrets"))
        .extracting(event -> event.string("stage"))
        .containsExactly("RequestReceived", "ResponseComplete");
    assertThat(
            events(log, "list", "pods")
                .getLast()
                .stringAt("authenticationMetadata", "impersonationConstraint"))
        .isEqualTo("impersonate:user-info");
    JsonObject event = events(log, "create", "configmaps").getLast();
    assertThat(event.stringAt("requestObject", "data", "k")).isEqualTo("v");
    assertThat(event.stringAt("responseObject", "metadata", "uid")).isNotEmpty();
    assertThat(event.integerAt("responseStatus", "code")).isEqualTo(201);
    assertThat(event.stringAt("user", "username")).isEqualTo("kubernetes-admin");
    assertThat(event.stringAt("annotations", "authorization.k8s.io/decision")).isEqualTo("allow");
    assertThat(events(log, "list", "configmaps").getLast().listAt("responseObject", "items"))
        .isNotEmpty();
    assertThat(events(log, "get", "configmaps").getLast().stringAt("responseStatus", "reason"))
        .isEqualTo("NotFound");
  }

  @Test
  void metadataLevelOmitsAnErrorThatQuotesASecret() throws Exception {
    Path log = directory.resolve("audit.log");
    try (TestApiServer server = start(log, Mode.BLOCKING);
        TestClient client = new TestClient(server)) {
      client.post("/api/v1/namespaces/default/secrets", "{'data':{'k':hunter22}}").rejected(400);
    }
    assertThat(Files.readString(log)).contains("BadRequest").doesNotContain("hunter22");
  }

  @Test
  void fullDiskRejectsRequestsOnlyInStrictMode() throws Exception {
    try (TestApiServer server = start(Path.of("/dev/full"), Mode.BLOCKING);
        TestClient client = new TestClient(server)) {
      client.get("/api/v1/namespaces/default").ok();
    }
    try (TestApiServer server = start(Path.of("/dev/full"), Mode.BLOCKING_STRICT);
        TestClient client = new TestClient(server)) {
      assertThat(client.get("/api/v1/namespaces/default").rejected(500)).contains("audit log");
    }
  }

  @Test
  void flushesBatchOnShutdown() throws Exception {
    Path log = directory.resolve("audit.log");
    try (TestApiServer server = start(log, Mode.BATCH);
        TestClient client = new TestClient(server)) {
      client.get("/api/v1/namespaces/default").ok();
    }
    assertThat(events(log, "get", "namespaces")).hasSize(2);
  }
}
