package kontiki.orchestrator.api.cel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypeCheckingTest {
  private static final ResourceCatalog CATALOG = ResourceCatalog.builtin();

  private static JsonObject check(String expression, String... resources) {
    JsonArray rules = new JsonArray();
    for (String resource : resources) {
      String[] parts = resource.split("/");
      rules.append(
          JsonObject.of(
              "apiGroups",
              JsonArray.of(parts[0]),
              "apiVersions",
              JsonArray.of(parts[1]),
              "resources",
              JsonArray.of(parts[2])));
    }
    return TypeChecking.of(
        JsonObject.of(
            "matchConstraints",
            JsonObject.of("resourceRules", rules),
            "validations",
            JsonArray.of(JsonObject.of("expression", expression))),
        CATALOG);
  }

  static Stream<ResourceType> kinds() {
    return CATALOG.types().stream();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void checksMetadataOfEveryKind(ResourceType type) {
    String resource = type.group() + "/" + type.version() + "/" + type.plural();
    String expression = "object.kind == '' || object.metadata.labels.a == 'b'";
    assertThat(check(expression, resource).isEmpty()).isTrue();
    assertThat(check("object.metadata.lables.a == 'b'", resource).toString())
        .contains(type.version() + ", Kind=" + type.kind() + ": ", "undefined field 'lables'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "object.spec.containers[0].resources.limits['cpu'] == '1'",
        "quantity(object.spec.containers[0].resources.limits['cpu']).isLessThan(quantity('1'))",
        "object.spec.containers.all(c, has(c.livenessProbe) && c.livenessProbe.httpGet.port == 80)",
        "object.metadata.creationTimestamp < timestamp('2030-01-01T00:00:00Z')",
        "object.metadata.__namespace__ == 'x'",
      })
  void doesNotWarnAboutMultiTypeFields(String expression) {
    assertThat(check(expression, "/v1/pods").toString()).isEqualTo("{}");
  }

  @Test
  void warnsSeparatelyForEachKind() {
    JsonObject status =
        check("object.spec.replicas > 1", "apps/v1/deployments", "/v1/pods", "apps/v1/daemonsets");
    assertThat(status.objects("expressionWarnings").getFirst().string("warning"))
        .startsWith("/v1, Kind=Pod: ERROR: <input>:1:12: undefined field 'replicas'")
        .contains("\n\napps/v1, Kind=DaemonSet: ERROR")
        .doesNotContain("Deployment");
  }
}
