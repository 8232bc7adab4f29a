package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import kontiki.base.time.Poller;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.apiserver.EtcdProcess;
import kontiki.orchestrator.apiserver.TestApiServer;
import kontiki.orchestrator.apiserver.storage.MemoryStorage;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.pki.ca.CertificateSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** An API server and a dashboard for each test class of the routes that show or make changes. */
abstract class DashboardChangesFixture {
  static final String DEPLOYMENT =
      """
      metadata: {name: %s}
      spec:
        replicas: 1
        selector: {matchLabels: {app: web}}
        template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: old}]}}
      """;

  @TempDir static Path directory;
  static TestApiServer server;
  static Path kubeconfig;
  static ClusterAccess admin;
  static DashboardClient page;

  @BeforeAll
  static void start() throws IOException {
    server = TestApiServer.start(directory, EtcdProcess.createPki(directory), new MemoryStorage());
    kubeconfig = server.kubeconfig(CertificateSet.API_SERVER, "admin");
    admin = access(KubeConfig.load(kubeconfig), false);
    page = new DashboardClient(kubeconfig);
  }

  @AfterAll
  static void stop() {
    page.close();
    admin.close();
    server.close();
  }

  static ClusterAccess access(KubeConfig config, boolean readOnly) {
    return new ClusterAccess(config, "default", readOnly, InstantSource.system());
  }

  static void await(BooleanSupplier condition) {
    assertThat(Poller.until(Duration.ofMinutes(1), condition::getAsBoolean)).isTrue();
  }

  static KubeConfig kubeconfigOf(Target account) throws IOException {
    JsonObject request =
        yaml("{apiVersion: authentication.k8s.io/v1, kind: TokenRequest, spec: {}}");
    String token =
        admin
            .api()
            .send("POST", account.path() + "/token", CtlApiConnection.JSON, request)
            .stringAt("status", "token");
    return KubeConfig.parse(
        Files.readString(kubeconfig)
            .replaceFirst("client-certificate: .*\\s+client-key: .*", "token: " + token),
        directory);
  }

  /** Waits until a new RoleBinding takes effect. */
  static void awaitAccess(ClusterAccess user, String attributes) {
    String path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    JsonObject review = yaml("spec: {resourceAttributes: " + attributes + "}");
    await(() ->
        user.api()
            .send("POST", path, CtlApiConnection.JSON, review)
            .ensureObject("status")
            .bool("allowed"));
  }

  static JsonObject yaml(String text) {
    return Yaml.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED, _ -> {});
  }

  static Target create(ClusterAccess cluster, String resource, String namespace, String text) {
    var type = cluster.resources().resource(resource);
    JsonObject object =
        cluster
            .api()
            .send(
                "POST", type.path(namespace), CtlApiConnection.JSON, type.withTypeMeta(yaml(text)));
    return new Target(type, namespace, object.ensureObject("metadata").string("name", ""));
  }

  static Target create(String resource, String namespace, String text) {
    return create(admin, resource, namespace, text);
  }

  static void patch(String path, String text) {
    admin
        .api()
        .send("PATCH", path + "?fieldManager=test", "application/merge-patch+json", yaml(text));
  }

  static void delete(ClusterAccess cluster, Target target) {
    cluster.api().send("DELETE", target.path(), CtlApiConnection.JSON, new JsonObject());
  }

  static JsonObject request(Target target, String action) {
    return JsonObject.of(
        "resource",
        target.ref().resource(),
        "namespace",
        target.namespace(),
        "name",
        target.name(),
        "action",
        action,
        "dryRun",
        true);
  }

  static JsonObject confirmed(JsonObject request, JsonObject preview) {
    return request.deepCopy().put("dryRun", false).put("fingerprint", preview.get("fingerprint"));
  }

  /** Previews an action, checks that this wrote nothing, runs it, and returns the preview. */
  static JsonObject run(Target target, JsonObject request) {
    Optional<JsonObject> before = admin.api().find(target.path());
    JsonObject preview = page.post("action", request);
    assertThat(admin.api().find(target.path())).isEqualTo(before);
    assertThat(paths(page.post("action", confirmed(request, preview)))).isEqualTo(paths(preview));
    return preview;
  }

  static List<String> paths(JsonObject diff) {
    return diff.objects("fields").stream().map(field -> field.string("path", "")).toList();
  }

  static List<String> fields(JsonObject diff) {
    return diff.objects("fields").stream()
        .map(one -> one.get("path") + ": " + one.get("before") + " -> " + one.get("after"))
        .toList();
  }

  static String history(Target target) {
    return "history?resource="
        + target.ref().resource()
        + "&namespace="
        + target.namespace()
        + "&name="
        + target.name();
  }

  static List<String> summaries(JsonObject history) {
    return history.objects("changes").stream()
        .map(one -> one.get("type") + " " + one.at("ref", "name"))
        .toList();
  }

  static String editedYaml(Target target, String from, String to) {
    JsonObject object = admin.api().get(target.path());
    object.ensureObject("metadata").remove("managedFields");
    return Yaml.write(object).replace(from, to);
  }
}
