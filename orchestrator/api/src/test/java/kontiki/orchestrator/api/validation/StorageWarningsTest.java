package kontiki.orchestrator.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the API warnings of PVs, the storage kinds and RuntimeClasses. */
class StorageWarningsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          v1|PersistentVolume|'spec':{'rbd':{}}|spec.rbd: deprecated in v1.28
          v1|PersistentVolume|'metadata':{'annotations':{'volume.beta.kubernetes.io/mount-options':'ro'}}|metadata.annotations[volume.beta.kubernetes.io/mount-options]: deprecated since v1.31
          v1|PersistentVolume|'spec':{'nodeAffinity':{'required':{'nodeSelectorTerms':[{'matchExpressions':[{'key':'beta.kubernetes.io/os'}]}]}}}|spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions[0].key: beta.kubernetes.io/os is deprecated
          storage.k8s.io/v1|StorageClass|'allowedTopologies':[{'matchLabelExpressions':[{'key':'beta.kubernetes.io/os'}]}]|allowedTopologies[0].matchLabelExpressions[0].key: deprecated since v1.14
          storage.k8s.io/v1|CSIStorageCapacity|'nodeTopology':{'matchLabels':{'beta.kubernetes.io/os':'a','b':'c'}}|nodeTopology.matchLabels.beta.kubernetes.io/os: deprecated since v1.14
          node.k8s.io/v1|RuntimeClass|'scheduling':{'nodeSelector':{'beta.kubernetes.io/os':'a'}}|scheduling.nodeSelector: deprecated since v1.14
          """)
  void deprecatedFieldsAndLabels(String apiVersion, String kind, String fields, String warning) {
    JsonObject object = Json.parseObject("{" + fields.replace('\'', '"') + "}");

    assertThat(Warnings.of(BuiltinSchemas.forKind(apiVersion, kind), object, null))
        .singleElement()
        .asString()
        .startsWith(warning);
  }
}
