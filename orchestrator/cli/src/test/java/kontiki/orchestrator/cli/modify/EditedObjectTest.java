package kontiki.orchestrator.cli.modify;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EditedObjectTest {
  private static final String YAML =
      "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  namespace: b\n  uid: c\n";
  private static final JsonObject CURRENT =
      JsonObject.of(
          "apiVersion",
          "v1",
          "kind",
          "ConfigMap",
          "metadata",
          JsonObject.of("name", "a", "namespace", "b", "uid", "c"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name: a|name: x|metadata.name cannot be changed",
        "namespace: b|namespace: x|metadata.namespace cannot be changed",
        "uid: c|uid: x|metadata.uid cannot be changed",
        "ConfigMap|Secret|kind cannot be changed",
        "v1|v2|apiVersion cannot be changed",
        "name: a|name: a: b|invalid YAML: line 4",
        "uid: c|name: a|invalid YAML: line 6"
      })
  void refusesAnotherObjectAndInvalidYaml(String from, String to, String message) {
    assertThatThrownBy(() -> EditedObject.parse(YAML.replace(from, to), CURRENT))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "- a", YAML + "---\n" + YAML})
  void refusesAnythingButOneObject(String yaml) {
    assertThatThrownBy(() -> EditedObject.parse(yaml, CURRENT))
        .hasMessageContaining("exactly one document");
  }
}
