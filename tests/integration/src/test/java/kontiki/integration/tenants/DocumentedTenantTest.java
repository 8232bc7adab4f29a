package kontiki.integration.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.TestClient.Response;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the manifests in docs/tenants.md admit and reject what the page says. */
@Tag("long")
class DocumentedTenantTest {
  private static final Pattern YAML_BLOCK = Pattern.compile("(?s)```yaml\n(.*?)```");
  private static final String EXTERNAL_IP = "ports: [{port: 80}], externalIPs: [192.0.2.1]";

  private static AdmissionTestServer server;
  private static String containers;

  @BeforeAll
  static void applyManifests(@TempDir Path directory) throws IOException, InterruptedException {
    String page = Files.readString(Path.of(System.getProperty("kontiki.root"), "docs/tenants.md"));
    List<JsonObject> objects =
        YAML_BLOCK
            .matcher(page)
            .results()
            .flatMap(block -> AdmissionTestServer.parse(block.group(1).stripIndent()).stream())
            .toList();
    containers =
        "containers: [{name: a, image: kontiki/kubia, securityContext: %s}]"
            .formatted(objects.getLast().get("securityContext"));
    server = new AdmissionTestServer(directory, "other");
    for (JsonObject object : objects.subList(0, objects.size() - 1)) {
      server.create(object);
    }
    server.create(
        parse(
            "{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: shop}}"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> create("shop", "Service", EXTERNAL_IP).code() == 422);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static JsonObject parse(String yaml) {
    return AdmissionTestServer.parse("---\n" + yaml).getFirst();
  }

  private static Response create(String namespace, String kind, String spec)
      throws IOException, InterruptedException {
    String version = kind.equals("Ingress") ? "networking.k8s.io/v1" : "v1";
    return server.tryCreate(
        parse(
            "{apiVersion: %s, kind: %s, metadata: {name: a, namespace: %s}, spec: {%s}}"
                .formatted(version, kind, namespace, spec)));
  }

  @Test
  void admitsOrdinaryObjects() throws IOException, InterruptedException {
    create("shop", "Pod", containers).ok();
    create("shop", "Service", "ports: [{port: 80}]").ok();
    create("shop", "Ingress", "rules: [{host: a.test}]").ok();
    create("shop", "Ingress", "rules: [{host: a.test}], tls: [{hosts: [a.test]}]").ok();
  }

  @Test
  void rejectsExternalIpsOnlyForTenants() throws IOException, InterruptedException {
    assertThat(create("shop", "Service", EXTERNAL_IP).rejected(422)).contains("are not allowed");
    create("other", "Service", EXTERNAL_IP).ok();
  }

  @Test
  void rejectsUnrestrictedAndCriticalPods() throws IOException, InterruptedException {
    assertThat(create("shop", "Pod", "containers: [{name: a, image: kontiki/kubia}]").rejected(403))
        .contains("violates PodSecurity");
    String critical = containers + ", priorityClassName: system-node-critical";
    assertThat(create("shop", "Pod", critical).rejected(422)).contains("system priority classes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rules: [{host: a.test}, {}]",
        "rules: [{host: ''}]",
        "rules: [], defaultBackend: {service: {name: a, port: {number: 80}}}",
        "rules: [{host: a.test}], tls: [{secretName: a}]",
        "rules: [{host: a.test}], tls: [{secretName: a, hosts: []}]"
      })
  void rejectsIngressWithoutHost(String spec) throws IOException, InterruptedException {
    assertThat(create("shop", "Ingress", spec).rejected(422)).contains("needs a host");
  }
}
