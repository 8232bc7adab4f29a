package kontiki.orchestrator.api.custom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests CRD validation and the resolution of name conflicts. */
class DefinitionTest {
  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  private static JsonObject definition(String plural, String kind, String time) {
    return json(
        ("{'metadata':{'name':'%1$s.e.org','creationTimestamp':'%3$s'},'spec':{'group':'e.org',"
             + "'names':{'plural':'%1$s','kind':'%2$s','listKind':'%2$sList','shortNames':['s']}}}")
            .formatted(plural, kind, time));
  }

  @Test
  void olderCrdWinsNameConflict() {
    JsonObject older = definition("as", "A", "2026-01-01T00:00:00Z");
    JsonObject newer = definition("bs", "A", "2026-01-02T00:00:00Z");
    Map<String, DefinitionNames> names = DefinitionNames.decide(List.of(newer, older));
    names.get("as.e.org").record(older, "2026-01-03T00:00:00Z");
    names.get("bs.e.org").record(newer, "2026-01-03T00:00:00Z");
    assertThat(conditions(older))
        .containsExactly("NamesAccepted=True NoConflicts", "Established=True InitialNamesAccepted");
    assertThat(conditions(newer))
        .containsExactly("NamesAccepted=False ShortNamesConflict", "Established=False NotAccepted");
    assertThat(names.get("bs.e.org").serves(newer)).isFalse();
    assertThat(names.get("bs.e.org").accepted().string("plural")).isEqualTo("bs");
  }

  @Test
  void establishedCrdKeepsItsName() {
    JsonObject established = definition("bs", "A", "2026-01-02T00:00:00Z");
    DefinitionNames.decide(List.of(established)).get("bs.e.org").record(established, "now");
    JsonObject older = definition("as", "A", "2026-01-01T00:00:00Z");
    Map<String, DefinitionNames> names = DefinitionNames.decide(List.of(older, established));
    assertThat(names.get("bs.e.org").serves(established)).isTrue();
    assertThat(names.get("as.e.org").serves(older)).isFalse();
  }

  @Test
  void doesNotRecordStatusOnChangedCrd() {
    JsonObject definition = definition("as", "A", "2026-01-01T00:00:00Z");
    definition.ensureObject("metadata").put("generation", 1L);
    DefinitionNames names = DefinitionNames.decide(List.of(definition)).get("as.e.org");
    JsonObject changed = definition.deepCopy();
    changed.ensureObject("metadata").put("generation", 2L);
    names.record(changed, "now");
    assertThat(changed.object("status")).isNull();
    names.record(definition, "now");
    assertThat(definition.integerAt("status", "observedGeneration")).isEqualTo(1);
  }

  private static List<String> conditions(JsonObject definition) {
    return definition.ensureObject("status").objects("conditions").stream()
        .map(
            each -> each.string("type") + "=" + each.string("status") + " " + each.string("reason"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{}|.type: Required value: must not be empty at the root",
        "{'type':'object','properties':{'a':{}}}|.properties[a].type: Required value: must not be"
            + " empty for specified object fields",
        "{'type':'object','properties':{'a':{'type':'array'}}}|.properties[a].items: Required"
            + " value: must be specified",
        "{'type':'object','properties':{'a':{'type':'text'}}}|.properties[a].type: Unsupported"
            + " value: \"text\": supported values: \"array\", \"boolean\", \"integer\", \"number\","
            + " \"object\", \"string\"",
        "{'type':'object','properties':{'a':{'type':'string'}},'additionalProperties':{'type':'string'}}|.additionalProperties:"
            + " Forbidden: additionalProperties and properties are mutual exclusive",
        "{'type':'object','properties':{'a':{'type':'integer','default':'x'}}}|.properties[a].default:"
            + " Invalid value: \"string\":"
            + " spec.versions[0].schema.openAPIV3Schema.properties[a].default in body must be of"
            + " type integer: \"string\"",
        "{'type':'object','anyOf':[{'type':'object'}]}|.anyOf[0].type: Forbidden: must be empty to"
            + " be structural",
        "{'type':'object','not':{'properties':{'a':{}}}}|.properties[a]: Required value: because it"
            + " is defined in spec.versions[0].schema.openAPIV3Schema.not.properties[a]",
        "{'type':'object','properties':{'a':{'type':'string'}},'anyOf':[{'allOf':[{'properties':{'a':{'pattern':'['}}}]}]}|.anyOf[0].allOf[0].properties[a].pattern:"
            + " Invalid value: \"[\": must be a valid regular expression, but isn't: error parsing"
            + " regexp: missing closing ]: `[`",
        "{'type':'object','properties':{'a':{'type':'array','items':{'type':'string'},'x-kubernetes-list-type':'map'}}}|.properties[a].x-kubernetes-list-map-keys:"
            + " Required value: must not be empty if x-kubernetes-list-type is map"
      })
  void schemasMustBeStructural(String schema, String message) {
    JsonObject definition =
        json(
            "{'metadata':{'name':'as.e.org'},'spec':{'group':'e.org','versions':[{'name':'v1',"
                + "'schema':{'openAPIV3Schema':%s}}]}}".formatted(schema));
    assertThat(DefinitionRules.check(definition))
        .extracting(FieldError::text)
        .containsExactly("spec.versions[0].schema.openAPIV3Schema" + message);
  }
}
