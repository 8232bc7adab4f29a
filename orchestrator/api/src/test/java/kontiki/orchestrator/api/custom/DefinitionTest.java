package kontiki.orchestrator.api.custom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Test;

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

  @Test
  void schemaErrorsHaveKubernetesMessages() {
    assertThat(DefinitionRules.check(crd("{'type':'array'}")))
        .extracting(FieldError::text)
        .containsExactly(
            "spec.validation.openAPIV3Schema.properties[spec].items: Required value: must be"
                + " specified");
  }

  /** Returns a CRD with one version for each schema of the spec. */
  private static JsonObject crd(String... schemas) {
    JsonObject crd = json("{'metadata':{'name':'as.e.org'},'spec':{'group':'e.org'}}");
    JsonArray versions = crd.ensureObject("spec").ensureList("versions");
    for (String schema : schemas) {
      versions.add(
          json(
              "{'name':'v%d','schema':{'openAPIV3Schema':{'type':'object','properties':{'spec':%s}}}}"
                  .formatted(versions.size() + 1, schema)));
    }
    return crd;
  }

  @Test
  void updateMayKeepErrorsButNotAddThem() {
    String invalid = "{'type':'string','x-kubernetes-map-type':'atomic'}";
    JsonObject stored = crd(invalid);
    assertThat(DefinitionRules.check(stored)).hasSize(1);
    assertThat(DefinitionRules.checkUpdate(crd("{'type':'integer'}", invalid), stored)).isEmpty();
    assertThat(DefinitionRules.checkUpdate(crd(invalid, "{'type':'array'}"), stored))
        .extracting(FieldError::field)
        .containsExactly("spec.versions[1].schema.openAPIV3Schema.properties[spec].items");
  }

  @Test
  void toleratedErrorDoesNotHideNewInvalidRule() {
    String schema = "{'type':'object','properties':{'b':{'type':'string','default':1}}%s}";
    JsonObject updated = crd(schema.formatted(",'x-kubernetes-validations':[{'rule':'self.a'}]"));
    assertThat(DefinitionRules.checkUpdate(updated, crd(schema.formatted(""))))
        .extracting(FieldError::field)
        .containsExactly(
            "spec.validation.openAPIV3Schema.properties[spec].x-kubernetes-validations[0].rule");
  }

  @Test
  void warnsOnceAboutUnrecognizedFormat() {
    JsonObject crd = crd("{'type':'string','format':'other'}");
    assertThat(DefinitionRules.warnings(crd, null))
        .containsExactly("unrecognized format \"other\"");
    assertThat(DefinitionRules.warnings(crd, crd)).isEmpty();
    assertThat(DefinitionRules.warnings(crd("{'type':'integer','format':'int32'}"), null))
        .isEmpty();
  }
}
