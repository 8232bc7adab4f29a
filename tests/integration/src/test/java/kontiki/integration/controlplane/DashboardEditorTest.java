package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.KubeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the dashboard's routes validate, schema and create against a real API server. */
@Tag("long")
class DashboardEditorTest extends DashboardChangesFixture {
  private static final String CONFIG_MAP =
      "{apiVersion: v1, kind: ConfigMap, metadata: {%s}}\n---\n";

  private static List<String> errors(DashboardClient client, String yaml) {
    JsonObject result = client.post("validate", JsonObject.of("yaml", yaml));
    assertThat(result.strings("notChecked")).isEmpty();
    return result.objects("errors").stream()
        .map(one -> one.get("line") + ":" + one.get("column") + " " + one.get("message"))
        .toList();
  }

  private static List<JsonObject> submit(DashboardClient client, String yaml, boolean dryRun) {
    return client.post("create", JsonObject.of("yaml", yaml, "dryRun", dryRun)).objects("objects");
  }

  @Test
  void reportsEachErrorAtItsField() {
    String yaml =
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: a, creationTimestamp: null}
        spec:
          containers:
          - name: a
            resources: {limits: {cpu: 0.5, memory: 1Gi}}
            livenessProbe: {tcpSocket: {port: web}}
          - imag: b
            imagePullPolicy: always
            env: [{name: DEBUG, value: yes}]
        ---
        apiVersion: v1
        kind: Deployment
        """;
    assertThat(errors(page, yaml))
        .containsExactly(
            "9:5 containers[1] needs the field name",
            "9:5 containers[1] has no field imag: did you mean image?",
            "10:5 imagePullPolicy must be one of Always, IfNotPresent, Never",
            "11:25 value must be of type string, not boolean: put the value in quotes",
            "14:1 the server has no kind \"Deployment\" in version \"v1\": use Deployment in"
                + " apps/v1");
    JsonObject help = page.get("schema?apiVersion=v1&kind=Pod&path=spec%0Acontainers%0Aname");
    assertThat(help.at("field", "required")).isEqualTo(true);
    assertThat(help.stringAt("field", "description")).contains("container");
  }

  @Test
  void usesTheSchemaOfACrd() throws IOException {
    create(
        "customresourcedefinitions.apiextensions.k8s.io",
        "",
        """
        metadata: {name: caches.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {kind: Cache, plural: caches}
          versions:
          - name: v1
            served: true
            storage: true
            schema:
              openAPIV3Schema:
                type: object
                required: [size, shared]
                properties:
                  size: {type: integer, maximum: 9, description: The number of shards.}
                  shared: {type: boolean, default: false}
                  extra: {type: object, properties: {a: {type: string}}, x-kubernetes-preserve-unknown-fields: true}
        """);
    await(() -> admin.api().find("/openapi/v3/apis/example.com/v1").isPresent());
    try (DashboardClient client = new DashboardClient(kubeconfig)) {
      assertThat(
              errors(
                  client,
                  "apiVersion: example.com/v1\nkind: Cache\nsize: 10\nextra: {b: 1}\nsise: 1"))
          .containsExactly(
              "3:1 size must not be greater than 9",
              "5:1 Cache has no field sise: did you mean size?");
      assertThat(
              client
                  .get("schema?apiVersion=example.com/v1&kind=Cache&path=size")
                  .at("field", "description"))
          .isEqualTo("The number of shards.");
    }
  }

  @Test
  void createsANamespaceWithItsObjectsOnlyAfterThePreview() {
    String yaml =
        ("\uFEFF---\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: new}}\n---\n"
                + CONFIG_MAP.formatted("name: a, namespace: new, resourceVersion: '7'")
                + "{apiVersion: v1, kind: Secret, metadata: {generateName: s-}, stringData: {a:"
                + " hidden}}")
            .replace("\n", "\r\n");
    List<JsonObject> preview = submit(page, yaml, true);
    assertThat(preview).map(one -> one.bool("unchecked")).containsExactly(false, true, false);
    assertThat(preview.toString()).contains("***").doesNotContain("hidden", "aGlkZGVu", "error");
    assertThat(admin.api().find("/api/v1/namespaces/new")).isEmpty();

    assertThat(submit(page, yaml, false)).noneMatch(one -> one.has("error"));
    assertThat(admin.api().find("/api/v1/namespaces/new/configmaps/a")).isPresent();
  }

  @Test
  void eachObjectFailsAlone() {
    create("configmaps", "default", "metadata: {name: old}");
    String yaml =
        CONFIG_MAP
                .repeat(5)
                .formatted(
                    "name: old",
                    "name: b, lables: {}",
                    "name: c, namespace: a/b",
                    "name: d",
                    "name: d")
            + "{apiVersion: v1, kind: Secret, metadata: {name: e}, stringData: {a: '***'}}";
    for (boolean dryRun : List.of(true, false)) {
      assertThat(submit(page, yaml, dryRun))
          .map(one -> one.string("error", "created"))
          .zipSatisfy(
              List.of("already exists", "unknown field", "invalid", "created", "twice", "masked"),
              (error, part) -> assertThat(error).contains(part));
    }
    assertThatThrownBy(() -> submit(page, "# nothing\n---\n", true))
        .hasMessageContaining("no object");
  }

  @Test
  void readOnlyCreatesNothing() throws IOException {
    try (var client =
        new DashboardClient(KubeConfig.load(kubeconfig), true, InstantSource.system())) {
      assertThatThrownBy(() -> submit(client, CONFIG_MAP.formatted("name: refused"), false))
          .hasMessageContaining("--read-only");
    }
    assertThat(admin.api().find("/api/v1/namespaces/default/configmaps/refused")).isEmpty();
  }
}
