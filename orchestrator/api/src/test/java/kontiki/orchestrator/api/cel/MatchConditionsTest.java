package kontiki.orchestrator.api.cel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.cel.MatchConditions.Outcome;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Test;

class MatchConditionsTest {
  private static final AdmissionVariables REQUEST =
      new AdmissionVariables(
          Json.parseObject("{\"metadata\":{\"name\":\"web\",\"namespace\":\"shop\"}}"),
          null,
          Json.parseObject(
              "{\"operation\":\"CREATE\",\"name\":\"web\",\"namespace\":\"shop\",\"resource\":{\"group\":\"apps\","
                  + "\"version\":\"v1\",\"resource\":\"deployments\"},\"userInfo\":{\"username\":\"ann\"}}"),
          Json.parseObject("{\"metadata\":{\"name\":\"shop\",\"labels\":{\"team\":\"a\"}}}"),
          request ->
              new Authorizer.Decision(
                  request.toString().contains("\"resource\":\"deployments\""), "", ""));

  private static JsonObject condition(String name, String expression) {
    return JsonObject.of("name", name, "expression", expression);
  }

  private static Outcome match(String... expressions) {
    List<JsonObject> conditions =
        List.of(expressions).stream().map(text -> condition("c-" + text.length(), text)).toList();
    return MatchConditions.of(conditions).match(REQUEST);
  }

  @Test
  void allConditionsMustMatch() {
    assertThat(
            match(
                "object.metadata.name == request.name && oldObject == null",
                "request.userInfo.username == 'ann' && request.operation != 'DELETE'",
                "namespaceObject.metadata.labels.team == 'a'",
                "authorizer.requestResource.check('breakglass').allowed()"))
        .isEqualTo(new Outcome.Matches());
    assertThat(match()).isEqualTo(new Outcome.Matches());
  }

  @Test
  void falseConditionTakesPrecedenceOverError() {
    assertThat(match("object.spec.x == 1", "false")).isEqualTo(new Outcome.DiffersIn("c-5"));
    assertThat(match("true", "object.spec.x == 1"))
        .isEqualTo(
            new Outcome.Failed(
                "expression 'object.spec.x == 1' resulted in error: no such key: spec"));
  }

  @Test
  void reportsInvalidConditionsWithFieldPath() {
    List<JsonObject> conditions =
        List.of(
            condition("a", "request.colour == 'red'"),
            condition("a", ""),
            condition("b c", "'text'"),
            condition("", "true"));
    assertThat(
            MatchConditions.check(conditions, "webhooks[0].matchConditions").stream()
                .map(FieldError::text))
        .satisfiesExactly(
            undefined ->
                assertThat(undefined)
                    .startsWith("webhooks[0].matchConditions[0].expression: Invalid value:")
                    .contains("undefined field 'colour'"),
            twice ->
                assertThat(twice)
                    .isEqualTo("webhooks[0].matchConditions[1].name: Duplicate value: \"a\""),
            missing ->
                assertThat(missing)
                    .isEqualTo("webhooks[0].matchConditions[1].expression: Required value"),
            name -> assertThat(name).startsWith("webhooks[0].matchConditions[2].name: Invalid"),
            type -> assertThat(type).endsWith("must evaluate to bool but got string"),
            unnamed ->
                assertThat(unnamed)
                    .isEqualTo("webhooks[0].matchConditions[3].name: Required value"));
  }
}
