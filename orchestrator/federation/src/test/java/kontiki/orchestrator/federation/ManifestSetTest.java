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
  void diffHidesSecretValuesAndListsDeletions() {
    ManifestSet before =
        set(
            manifest("Secret", "stringData: {key: old}")
                + manifest("Service", "")
                + manifest("Namespace", ""),
            "allowSecrets: true");
    ManifestSet after = set(manifest("Secret", "stringData: {key: new}"), "allowSecrets: true");
    Work work = new Work(new JsonObject()).updated(before, before.render(EU), "id");
    StringWriter output = new StringWriter();
    new ClusterDiff(after, Map.of("a", EU), Map.of("a", work)).print(new PrintWriter(output));
    assertThat(output)
        .hasToString(
            """
            Cluster a:
              update Secret default/x
                  stringData.key: ***
              delete Service default/x
              keep Namespace x (no longer managed)
            """);
  }
}
