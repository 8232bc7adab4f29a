package kontiki.orchestrator.dashboard.change;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.junit.jupiter.api.Test;

class ChangeTest {
  private static final DiffFormat FORMAT = new DiffFormat(false, 1000);
  private static final Ref REF = new Ref("pods", "Pod", "a", "b");

  private static JsonObject object(String yaml) {
    return Yaml.parseObject(yaml.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED, _ -> {});
  }

  @Test
  void theFingerprintIgnoresKeyOrderAndWhatChangesByItself() {
    String fingerprint =
        ObjectContent.fingerprint(object("{metadata: {uid: a}, spec: {x: 1, z: 2}}"));
    JsonObject rewritten =
        object(
            """
            spec: {z: 2, x: 1}
            status: {ready: true}
            metadata: {uid: a, resourceVersion: '7', annotations: {deployment.kubernetes.io/revision: '2'}}
            """);
    assertThat(ObjectContent.fingerprint(rewritten)).isEqualTo(fingerprint);
    assertThat(ObjectContent.fingerprint(object("{metadata: {uid: b}, spec: {x: 1, z: 2}}")))
        .isNotEqualTo(fingerprint);
    assertThat(ObjectContent.fingerprint(object("{metadata: {uid: a}, spec: {x: 1, z: 3}}")))
        .isNotEqualTo(fingerprint);
  }

  @Test
  void reorderingAListIsAChange() {
    assertThat(
            FORMAT.between(
                object("init: [{name: a}, {name: b}]"), object("init: [{name: b}, {name: a}]")))
        .containsExactly(new FieldChange("init", "- name: a\n- name: b", "- name: b\n- name: a"));
  }

  @Test
  void aLongValueIsCutToWhereItDiffers() {
    String same = "x".repeat(100_000);
    FieldChange field =
        FORMAT
            .between(
                JsonObject.of("a", same + "old" + same), JsonObject.of("a", same + "new" + same))
            .getFirst();
    assertThat(field.before()).contains("xoldx", "characters omitted").hasSizeLessThan(1000);
    assertThat(field.after()).contains("xnewx").hasSizeLessThan(1000);
  }

  @Test
  void aDeletionHasATimeOnlyIfTheObjectRecordedIt() {
    JsonObject graceful =
        object(
            "metadata: {deletionTimestamp: '2026-01-01T00:00:30Z', deletionGracePeriodSeconds:"
                + " 30}");
    assertThat(Change.of(REF, 9, graceful, null, FORMAT).orElseThrow().time())
        .isEqualTo("2026-01-01T00:00:00Z");
    assertThat(Change.of(REF, 9, object("metadata: {name: b}"), null, FORMAT).orElseThrow().time())
        .isNull();
  }

  @Test
  void removingAFieldIsNotAttributedToItsFormerManager() {
    String yaml =
        "{data: {%s}, metadata: {managedFields: [{manager: helm, time: '2026-01-01T00:00:00Z',"
            + " fieldsV1: {%1$s}}]}}";
    Change change =
        Change.of(
                REF,
                9,
                object(yaml.formatted("a: 1, b: 2")),
                object(yaml.formatted("a: 1")),
                FORMAT)
            .orElseThrow();
    assertThat(change.manager()).isEmpty();
    assertThat(change.time()).isNull();
  }
}
