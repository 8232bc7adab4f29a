package kontiki.orchestrator.api.custom;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code x-kubernetes-validations}: what the rules reject, when they run, and which rules are
 * invalid.
 */
class ValidationRulesTest {
  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"').replace('`', '\''));
  }

  private static JsonObject schema(String spec) {
    return json(
        "{'type':'object','properties':{'spec':{'type':'object',"
            + spec
            + ",'properties':{'min':{'type':'integer'},'max':{'type':'integer'},"
            + "'name':{'type':'string','maxLength':9},'at':{'type':'string','format':'date-time'},"
            + "'port':{'x-kubernetes-int-or-string':true},'a.b':{'type':'number'},"
            + "'labels':{'type':'object','additionalProperties':{'type':'string'}},"
            + "'parts':{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['name'],"
            + "'items':{'type':'object','required':['name'],'properties':{'name':{'type':'string'},'size':{'type':'integer','x-kubernetes-validations':[{'rule':'self"
            + " >= oldSelf','message':'only up'}]}}}},"
            + "'words':{'type':'array','items':{'type':'string'}}}}}}");
  }

  private static CustomVersion version(String spec) {
    return new CustomVersion(
        "Thing", JsonObject.of("schema", JsonObject.of("openAPIV3Schema", schema(spec))));
  }

  private static List<String> check(String rules, String object, String old) {
    return version("'x-kubernetes-validations':[" + rules + "]")
        .validate(json(object), old == null ? null : json(old))
        .stream()
        .map(FieldError::text)
        .toList();
  }

  private static List<String> check(String rules, String object) {
    return check(rules, object, null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "self.min <= self.max",
        "self.at > timestamp(`2020-01-01T00:00:00Z`) && self.at.getFullYear() == 2024",
        "self.a__dot__b * 2.0 == 4.0 && type(self.port) == int",
        "self.parts.all(p, p.name != ``) && has(self.labels.app) && !has(self.name)",
        "self.labels[`app`].startsWith(`w`) && size(self.words) == 2",
      })
  void acceptsValidObjects(String rule) {
    assertThat(
            check(
                "{'rule':'" + rule + "'}",
                "{'spec':{'min':1,'max':2,'at':'2024-02-29T00:00:00Z','a.b':2,'port':80,"
                    + "'labels':{'app':'web'},'parts':[{'name':'a'}],'words':['a','b']}}"))
        .isEmpty();
  }

  @Test
  void reportsRuleMessage() {
    String wrong = "{'spec':{'min':3,'max':2,'labels':{}}}";
    assertThat(check("{'rule':'self.min <= self.max'}", wrong))
        .containsExactly("spec: Invalid value: failed rule: self.min <= self.max");
    assertThat(
            check(
                "{'rule':'self.min <= self.max','message':'min is too large','fieldPath':'.min',"
                    + "'reason':'FieldValueForbidden'}",
                wrong))
        .containsExactly("spec.min: Forbidden: min is too large");
    assertThat(
            check(
                "{'rule':'self.min <= self.max','message':'no',"
                    + "'messageExpression':'`%d is over %d`.format([self.min, self.max])'}",
                wrong))
        .containsExactly("spec: Invalid value: 3 is over 2");
    assertThat(
            check(
                "{'rule':'self.min <= self.max','message':'no','messageExpression':'self.name'}",
                wrong))
        .containsExactly("spec: Invalid value: no");
    assertThat(check("{'rule':'self.name == ``'}", wrong))
        .containsExactly("spec: Invalid value: no such key: name evaluating rule: self.name == ''");
  }

  @Test
  void checksTransitionRulesOnCorrelatableFields() {
    String old = "{'spec':{'parts':[{'name':'a','size':5},{'name':'b','size':1}]}}";
    String moved = "{'spec':{'parts':[{'name':'b','size':1},{'name':'a','size':4}]}}";
    assertThat(check("", moved, old))
        .containsExactly("spec.parts[1].size: Invalid value: 4: only up");
    assertThat(check("", "{'spec':{'parts':[{'name':'c','size':1}]}}", old)).isEmpty();
    String once =
        "{'rule':'!oldSelf.hasValue() || oldSelf.value().min == self.min','optionalOldSelf':true}";
    assertThat(check(once, "{'spec':{'min':1}}")).isEmpty();
    assertThat(check(once, "{'spec':{'min':2}}", "{'spec':{'min':1}}")).hasSize(1);
  }

  @Test
  void ratchetsUnchangedFields() {
    String rule = "{'rule':'self.min <= self.max'}";
    String wrong = "{'spec':{'min':3,'max':2},'other':%d}";
    assertThat(check(rule, wrong.formatted(2), wrong.formatted(1))).isEmpty();
    assertThat(check(rule, "{'spec':{'min':4,'max':2}}", "{'spec':{'min':3,'max':2}}")).hasSize(1);
  }

  @Test
  void skipsRulesWhenSchemaValidationFails() {
    assertThat(check("{'rule':'false'}", "{'spec':{'name':'much too long'}}"))
        .hasSize(2)
        .last()
        .asString()
        .startsWith("<nil>: Invalid value: null: some validation rules were not checked");
  }

  @Test
  void stopsAtCostLimit() {
    JsonArray words = new JsonArray();
    for (int i = 0; i < 3_000; i++) {
      words.append("word" + i);
    }
    JsonObject object = JsonObject.of("spec", JsonObject.of("words", words));
    String nested = "self.words.all(a, self.words.all(b, self.words.all(c, a + b != c)))";
    List<FieldError> errors =
        version("'x-kubernetes-validations':[{'rule':'" + nested + "'},{'rule':'false'}]")
            .validate(object, null);
    assertThat(errors).hasSize(1);
    assertThat(errors.getFirst().text())
        .isEqualTo(
            "spec: Invalid value: 'operation cancelled: actual cost limit exceeded': no further"
                + " validation rules will be run due to call cost exceeds limit for rule: "
                + nested);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{'rule':''} | rule: Required value: rule is not specified",
        "{'rule':'self.other == 1'} | undefined field 'other'",
        "{'rule':'self.min =='} | Syntax error: mismatched input",
        "{'rule':'self.min'} | cel expression must evaluate to a bool",
        "{'rule':'true','messageExpression':'1'} | messageExpression must evaluate to a string",
        "{'rule':'true','message':' '} | message: Invalid value: \" \": must be non-empty if"
            + " specified",
        "{'rule':'true','reason':'Other'} | reason: Unsupported value: \"Other\": supported"
            + " values:",
        "{'rule':'true','fieldPath':'.other'} | fieldPath: Invalid value: \".other\": must be a"
            + " valid path",
        "{'rule':'true','optionalOldSelf':true} | optionalOldSelf: Invalid value: true: may not be"
            + " set if",
        "{'rule':'self.name == 1'} | found no matching overload for '_==_' applied to '(string,"
            + " int)'",
      })
  void rejectsCrdWithInvalidRules(String rule, String words) {
    JsonObject definition = schema("'x-kubernetes-validations':[" + rule + "]");
    List<FieldError> errors = schemaErrors(definition);
    assertThat(errors).hasSize(1);
    assertThat(errors.getFirst().text())
        .startsWith("schema.properties[spec].x-kubernetes-validations[0].")
        .contains(words);
  }

  @Test
  void rejectsOldSelfOnUncorrelatableItems() {
    JsonObject definition = schema("'description':''");
    JsonObject words = definition.objectAt("properties", "spec", "properties", "words", "items");
    words
        .put("maxLength", 10)
        .put(ValidationRuleTree.KEY, JsonArray.of(JsonObject.of("rule", "self == oldSelf")));
    assertThat(schemaErrors(definition))
        .extracting(FieldError::text)
        .containsExactly(
            "schema.properties[spec].properties[words].items.x-kubernetes-validations[0].rule:"
                + " Invalid value: \"self == oldSelf\": oldSelf cannot be used on the"
                + " uncorrelatable portion of the schema within"
                + " schema.properties[spec].properties[words]");
  }

  private static List<FieldError> schemaErrors(JsonObject schema) {
    CrdErrors errors = new CrdErrors(error -> false);
    CrdSchemaValidator.check(schema, "schema", false, errors);
    return errors.list();
  }

  private static List<String> estimated(String bounds, String rule) {
    JsonObject definition =
        json(
            "{'type':'object','properties':{'list':{'type':'array'"
                + bounds
                + ",'items':{'type':'string','maxLength':20}}},'x-kubernetes-validations':[{'rule':'"
                + rule
                + "'}]}");
    return schemaErrors(definition).stream().map(FieldError::text).toList();
  }

  /**
   * Rules that Kubernetes accepts must be accepted here too. The bounds are from its documentation.
   */
  @Test
  void rejectsRulesOverEstimatedCostLimit() {
    String square = "self.list.all(a, self.list.all(b, a == b || a != b))";
    assertThat(estimated("", square))
        .first()
        .asString()
        .startsWith(
            "schema.x-kubernetes-validations[0].rule: Forbidden: estimated rule cost exceeds budget"
                + " by factor of more than 100x (try simplifying the rule");
    assertThat(estimated(",'maxItems':100", square)).isEmpty();
    assertThat(estimated("", "size(self.list) > 0 && self.list[0].startsWith(`a`)")).isEmpty();
  }
}
