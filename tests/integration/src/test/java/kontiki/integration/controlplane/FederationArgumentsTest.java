package kontiki.integration.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.host.Main;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.FederationNames;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.hub.HubController;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The commands of federation and the hub's CRD refuse input that would delete or expose more than
 * it names.
 */
class FederationArgumentsTest extends DashboardChangesFixture {
  private static final String SET =
      "{apiVersion: federation.kontiki.io/v1alpha1, kind: ManifestSet, metadata: {name: %s}, spec:"
          + " {%s}}";
  private static final String SELECTOR = "clusterSelector: {matchLabels: {site: east}}";
  private static final String MAP = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}";

  private static ClusterClient hub;

  @BeforeAll
  static void createMemberAndSet() throws IOException, InterruptedException {
    hub = new ClusterClient(admin.config());
    federation(0, "token", "east", "--label", "site=east");
    patch(
        ApiKind.CLUSTER_PROFILE.path(FederationNames.NAMESPACE, "east"),
        "metadata: {annotations: {federation.kontiki.io/user: agent}}");
    federation(
        0, "apply", "--timeout=0", "-f", file("shop", SELECTOR + ", manifests: [" + MAP + "]"));
    try (HubController controller = new HubController(admin.config(), InstantSource.system())) {
      controller.sync();
    }
  }

  @AfterAll
  static void close() {
    hub.close();
  }

  private static String federation(int code, String... arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addFirst("federation");
    line.add("--kubeconfig=" + kubeconfig);
    assertThat(Main.run(writer, writer, line.toArray(String[]::new)))
        .as("%s: %s", line, output)
        .isEqualTo(code);
    return output.toString();
  }

  private static String file(String name, String spec) throws IOException {
    return Files.writeString(
            Files.createTempFile(directory, "set", ".yaml"), SET.formatted(name, spec))
        .toString();
  }

  /** Runs a command that must fail and change nothing. */
  private static void assertRefused(int code, String message, String... arguments) {
    List<JsonObject> before = state();
    assertThat(federation(code, arguments)).contains(message);
    assertThat(state()).isEqualTo(before);
  }

  private static List<JsonObject> state() {
    return Stream.of(
            ApiKind.MANIFEST_SET, ApiKind.WORK, ApiKind.CLUSTER_PROFILE, ApiKind.ROLE_BINDING)
        .flatMap(kind -> hub.list(kind, "", "").stream())
        .toList();
  }

  @Test
  void namesMustBeValidAndGivenOnce() {
    for (String command : List.of("delete", "undo", "remove", "token")) {
      for (String name : List.of("", " ", ".", "*", "shop,east", "shop/")) {
        assertRefused(1, "invalid name", command, name);
      }
      assertRefused(2, "Missing", command);
      assertRefused(2, "east", command, "shop", "east");
    }
    assertRefused(2, "--to-revision", "undo", "shop", "--to-revision=");
    assertRefused(1, "no completed revision", "undo", "shop", "--to-revision=-1");
    assertRefused(2, "east", "leave", "east");
  }

  @Test
  void applyRefusesEmptyRepeatedAndConflictingFieldsEvenWithPrune() throws IOException {
    String manifests = ", manifests: [" + MAP + "]";
    Map<String, String> errors = new LinkedHashMap<>();
    errors.put(SELECTOR, "no manifests");
    errors.put(SELECTOR + ", manifests: []", "delete all objects of the set");
    errors.put(SELECTOR + ", manifests: [null]", "no manifests");
    errors.put(SELECTOR + ", manifests: [{}]", "needs apiVersion");
    errors.put(SELECTOR + manifests.replace("name: a", "name: ' '"), "metadata.name");
    errors.put(SELECTOR + manifests.replace("name: a", "name: '..'"), "metadata.name");
    errors.put(
        SELECTOR + manifests.replace("name: a", "generateName: a"),
        "generateName is not supported");
    errors.put(SELECTOR + ", manifests: [" + MAP + ", " + MAP + "]", "appears twice");
    errors.put("clusterSelector: null" + manifests, "clusterSelector");
    errors.put(SELECTOR.replace("east", "") + manifests, "has no value");
    errors.put(SELECTOR.replace("east", "''") + manifests, "no cluster matches");
    for (Map.Entry<String, String> error : errors.entrySet()) {
      assertRefused(
          1,
          error.getValue(),
          "apply",
          "--prune",
          "--timeout=0",
          "-f",
          file("shop", error.getKey()));
    }
    String other = file("shop", SELECTOR + manifests.replace("name: a", "name: b"));
    assertRefused(1, "add --prune", "apply", "--timeout=0", "-f", other);
    assertRefused(1, "exactly one ManifestSet", "apply", "--prune", "-f", other, "-f", other);
    assertRefused(1, "invalid name", "apply", "--prune", "-f", file("''", SELECTOR + manifests));
  }

  @Test
  void tokenDoesNotTakeAMemberOutOfAManifestSet() {
    for (String label : List.of("site=", "site=west")) {
      assertRefused(
          1, "would delete its objects", "token", "east", "--label", "site=east", "--label", label);
    }
    federation(0, "token", "east", "--label", "site=east", "--label", "stage=canary");
  }

  @Test
  void undoGoesBackToAnEmptyRevisionOnlyIfItIsNamed() throws IOException {
    federation(
        0, "apply", "--timeout=0", "-f", file("again", SELECTOR + ", manifests: [" + MAP + "]"));
    create(
        "controllerrevisions.apps",
        FederationNames.NAMESPACE,
        """
        metadata:
          name: again-7
          labels: {federation.kontiki.io/manifest-set: again}
          ownerReferences: [{apiVersion: federation.kontiki.io/v1alpha1, kind: ManifestSet, name: again, uid: %s}]
        revision: 7
        data: {clusterSelector: {}, manifests: []}
        """
            .formatted(
                ObjectFields.uid(hub.find(ApiKind.MANIFEST_SET, "", "again").orElseThrow())));
    assertRefused(1, "no completed revision", "undo", "again", "--timeout=0");
    federation(0, "undo", "again", "--timeout=0", "--to-revision=7");
  }

  @Test
  void aSecretNeedsAllowSecretsAndStaysMaskedInTheDashboard() {
    String secret =
        "clusterSelector: {}, manifests: [{apiVersion: v1, kind: Secret, metadata: {name: s},"
            + " stringData: {key: hunter2}}]";
    for (String spec : List.of(secret, secret + ", allowSecrets: false")) {
      assertThatThrownBy(() -> hub.save(ApiKind.MANIFEST_SET, yaml(SET.formatted("secret", spec))))
          .hasMessageContaining("set spec.allowSecrets");
    }
    hub.dryRun(
        ApiKind.MANIFEST_SET,
        yaml(SET.formatted("custom", secret.replace("v1", "example.com/v1"))));
    Target set =
        create(
            "manifestsets.federation.kontiki.io",
            "",
            SET.formatted("secret", secret + ", allowSecrets: true"));
    assertThatThrownBy(() -> patch(set.path(), "spec: {allowSecrets: null}"))
        .hasMessageContaining("set spec.allowSecrets")
        .hasMessageNotContaining("hunter2");

    for (String route : List.of(history(set), history(set).replace("history?", "object?"))) {
      assertThat(page.get(route).toString()).contains("***").doesNotContain("hunter2");
      assertThat(page.get(route + "&reveal=true").toString()).contains("hunter2");
    }
    assertThat(page.post("action", request(set, "delete")).toString()).doesNotContain("hunter2");
  }
}
