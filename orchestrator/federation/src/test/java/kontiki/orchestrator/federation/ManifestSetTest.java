package kontiki.orchestrator.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManifestSetTest {
  private static final JsonObject EU = JsonObject.of("region", "eu");

  private static ManifestSet set(String manifests, String fields) {
    String yaml = "clusterSelector: {}\nmanifests: [" + manifests + "]\n" + fields;
    return new ManifestSet(
        1, Yaml.parseObject(yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {}));
  }

  private static String manifest(String kind, String fields) {
    return "{apiVersion: v1, kind: %s, metadata: {name: x}, %s},".formatted(kind, fields);
  }

  private static String patch(String patch) {
    return "patches: [{clusterSelector: {matchLabels: {region: eu}}, target: {kind: Pod, name: x}, patch: '%s'}]"
        .formatted(patch);
  }

  private static void assertInvalid(ManifestSet set, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> {
          set.validate();
          set.render(EU);
        })
        .withMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "spec: {containers: [{name: b, image: new}]}",
        "[{op: replace, path: /spec/containers/1/image, value: new}]"
      })
  void patchesOnlySelectedClusters(String patch) {
    ManifestSet set =
        set(
            manifest("Pod", "spec: {containers: [{name: a, image: one}, {name: b, image: two}]}"),
            patch(patch));
    assertThat(set.render(EU).toString()).contains("one", "new").doesNotContain("two");
    assertThat(set.render(new JsonObject()).toString()).contains("one", "two");
  }

  @Test
  void namesTheCauseOfInvalidInput() {
    String pod = manifest("Pod", "");
    assertInvalid(set(pod + pod, ""), "Pod default/x appears twice");
    assertInvalid(set(pod + "{kind: Pod}", ""), "manifest 2 needs apiVersion");
    for (String metadata : List.of("{}", "{name: ''}", "{name: ' '}", "{generateName: x}")) {
      assertInvalid(
          set(pod.replace("{name: x}", metadata), ""), "needs apiVersion, kind and metadata.name");
    }
    for (String field :
        List.of("failover: {standbySelector: %s}", "waves: [{clusterSelector: %s}]")) {
      assertInvalid(
          set(pod, field.formatted("{matchLabels: {site: }}")), "site in a selector has no value");
    }
    assertInvalid(set(pod.repeat(301), ""), "more than 300");
    assertInvalid(set(manifest("Pod", "a: " + "x".repeat(1 << 20)), ""), "larger than 900 KiB");
    assertInvalid(set(manifest("Secret", ""), ""), "allowSecrets");
    assertInvalid(set(manifest("PersistentVolumeClaim", ""), "failover: {}"), "does not move data");
    assertInvalid(set(manifest("Service", ""), patch("{}")), "no manifest matches");
    for (String patch : List.of("", "text", "{", "[{op: remove, path: /missing}]")) {
      assertInvalid(set(pod, patch(patch)), "invalid patch for Pod x");
    }
  }

  @Test
  void refusesHooksButRendersEarlierRevisionsThatHaveThem() {
    for (String key : List.of("helm.sh/hook", "argocd.argoproj.io/hook")) {
      String metadata = "{name: x, annotations: {" + key + ": pre-delete}}";
      ManifestSet set = set(manifest("Pod", "").replace("{name: x}", metadata), "");
      assertInvalid(set, "Pod default/x is a hook");
      assertThat(set.render(EU)).hasSize(1);
    }
  }

  @Test
  void keepsWhatHelmWouldKeep() {
    String metadata = "{name: x, annotations: {helm.sh/resource-policy: keep}}";
    ManifestSet before = set(manifest("Service", "").replace("{name: x}", metadata), "");
    assertThat(diff(before, set("", ""))).contains("keep Service default/x");
  }

  @Test
  void diffHidesSecretValuesAndListsDeletions() {
    ManifestSet before =
        set(
            manifest("Secret", "stringData: {key: old}")
                + manifest("Service", "")
                + manifest("Namespace", ""),
            "allowSecrets: true");
    ManifestSet after = set(manifest("Secret", "stringData: {key: new}"), "allowSecrets: true");
    assertThat(diff(before, after))
        .isEqualTo(
            """
            Cluster a:
              update Secret default/x
                  stringData.key: ***
              delete Service default/x
              keep Namespace x (no longer managed)
            """);
  }

  @Test
  void diffSaysWhatDeletesDataOrRunsAgain() {
    String manifests =
        """
        {apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {release: %1$d}}},
        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {replicas: %1$d,
         persistentVolumeClaimRetentionPolicy: {whenScaled: Delete, whenDeleted: Delete}}}
        """;
    ManifestSet before = set(manifests.formatted(2), "");
    assertThat(diff(before, before)).contains("no changes");
    assertThat(diff(before, set(manifests.formatted(3), "")))
        .contains("runs again")
        .doesNotContain("Warning");
    assertThat(diff(before, set(manifests.formatted(1), "")))
        .contains("deletes the PVCs of the removed replicas");
    assertThat(diff(before, set("", ""))).containsOnlyOnce("deletes its PVCs");
  }

  private static String diff(ManifestSet before, ManifestSet after) {
    Work work = new Work(new JsonObject()).updated(before, before.render(EU), "id");
    StringWriter output = new StringWriter();
    new ClusterDiff(after, Map.of("a", EU), Map.of("a", work)).print(new PrintWriter(output));
    return output.toString();
  }
}
