package kontiki.orchestrator.api.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.custom.DefinitionRules;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes client-supplied expressions and schemas. Input that passes validation must never throw
 * when it is used.
 */
@Timeout(20)
class ExpressionFuzzTest {
  private static final JsonObject OBJECT =
      Json.parseObject(
          """
          {"metadata": {"name": "a", "labels": {"app": "web"}},
           "spec": {"replicas": 3, "ratio": 1.5, "on": true, "none": null, "words": ["b", "a"]}}
          """);

  @FuzzTest
  void expression(byte[] input) {
    String text = new String(input, StandardCharsets.UTF_8);
    List<JsonObject> conditions = List.of(JsonObject.of("name", "a", "expression", text));
    if (MatchConditions.check(conditions, "matchConditions").isEmpty()) {
      assertThat(
              MatchConditions.of(conditions).match(name -> name.equals("object") ? OBJECT : null))
          .isNotNull();
    }
  }

  /** The first line is a schema, and the rest is an object for it. */
  @FuzzTest
  void schema(byte[] schemaAndObject) {
    JsonDocumentPair input = JsonDocumentPair.of(schemaAndObject);
    if (input == null || !(input.second() instanceof JsonObject object)) {
      return;
    }
    JsonObject version =
        JsonObject.of("name", "v1", "schema", JsonObject.of("openAPIV3Schema", input.first()));
    JsonObject definition =
        JsonObject.of("spec", JsonObject.of("group", "a.org", "versions", JsonArray.of(version)));
    if (!DefinitionRules.check(definition).isEmpty()) {
      return;
    }
    CustomVersion custom = new CustomVersion("Thing", version);
    JsonObject read;
    try {
      read = custom.read(object, unknown -> {});
    } catch (TypeMismatchException refused) {
      return;
    }
    assertThat(custom.read(read, unknown -> {})).isEqualTo(read);
    JsonObject complete = custom.complete(read.deepCopy());
    assertThat(custom.complete(complete.deepCopy())).isEqualTo(complete);
    List<FieldError> errors = custom.validate(complete, null);
    assertThat(custom.validate(complete, complete)).hasSizeLessThanOrEqualTo(errors.size() + 1);
    errors.forEach(error -> assertThat(error.text()).isNotEmpty());
  }
}
