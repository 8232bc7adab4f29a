package kontiki.orchestrator.api.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pruning, defaulting, validation and printer columns for one version of a CRD. */
class CustomVersionTest {
  private static final String META = "'apiVersion':'e.org/v1','kind':'Job','metadata':{'name':'a'}";

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"'));
  }

  /** Returns a CRD version whose spec has the given properties. */
  private static CustomVersion version(String properties) {
    return new CustomVersion(
        "Job",
        json(
            "{'name':'v1','schema':{'openAPIV3Schema':{'type':'object','properties':{'spec':"
                + "{'type':'object','properties':{%s}}}}}}".formatted(properties)));
  }

  private static JsonObject object(String spec) {
    return json("{%s,'spec':{%s}}".formatted(META, spec));
  }

  private static List<String> errors(CustomVersion version, String spec, @Nullable String old) {
    return version.validate(object(spec), old == null ? null : object(old)).stream()
        .map(FieldError::text)
        .toList();
  }

  @Test
  void prunesUnknownFields() {
    CustomVersion version =
        version(
            "'known':{'type':'string'},"
                + "'open':{'type':'object','x-kubernetes-preserve-unknown-fields':true,"
                + "'properties':{'closed':{'type':'object'}}},"
                + "'map':{'type':'object','additionalProperties':{'type':'string'}},"
                + "'pod':{'type':'object','x-kubernetes-embedded-resource':true}");
    List<String> unknown = new ArrayList<>();
    JsonObject read =
        version.read(
            object(
                "'known':'a','foo':1,'open':{'any':{'thing':1},'closed':{'x':1}},'map':{'k':'v'},"
                    + "'pod':{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},'spec':{}}"),
            unknown::add);
    assertThat(unknown).containsExactly("spec.foo", "spec.open.closed.x", "spec.pod.spec");
    assertThat(read.objectAt("spec", "open")).isEqualTo(json("{'any':{'thing':1},'closed':{}}"));
    assertThat(read.stringAt("spec", "pod", "metadata", "name")).isEqualTo("p");
    assertThat(read.stringAt("metadata", "name")).isEqualTo("a");
  }

  @Test
  void defaultsMissingFields() {
    CustomVersion version =
        version(
            "'a':{'type':'string','default':'x'},"
                + "'n':{'type':'string','nullable':true,'default':'x'},'gone':{'type':'string'},"
                + "'inner':{'type':'object','default':{},'properties':{'b':{'type':'integer','default':3}}},"
                + "'list':{'type':'array','items':{'type':'object','properties':{'c':{'type':'boolean','default':true}}}}");
    JsonObject complete = version.complete(object("'a':null,'n':null,'gone':null,'list':[{}]"));
    assertThat(complete.objectAt("spec"))
        .isEqualTo(json("{'a':'x','n':null,'inner':{'b':3},'list':[{'c':true}]}"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'type':'integer'}|'a'|spec.f: Invalid value: \"string\": spec.f in body must be of type"
            + " integer: \"string\"",
        "{'type':'integer','maximum':10}|11|spec.f: Invalid value: 11: spec.f in body should be"
            + " less than or equal to 10",
        "{'type':'integer','minimum':1}|0|spec.f: Invalid value: 0: spec.f in body should be"
            + " greater than or equal to 1",
        "{'type':'string','enum':['a','b']}|'c'|spec.f: Unsupported value: \"c\": supported values:"
            + " \"a\", \"b\"",
        "{'type':'string','pattern':'^a+$'}|'b'|spec.f: Invalid value: \"b\": spec.f in body should"
            + " match '^a+$'",
        "{'type':'string','maxLength':1}|'ab'|spec.f: Too long: may not be more than 1 byte",
        "{'type':'string'}|null|spec.f: Invalid value: \"null\": spec.f in body must be of type"
            + " string: \"null\"",
        "{'type':'string','format':'date'}|'b'|spec.f: Invalid value: \"b\": spec.f in body must be"
            + " of type date: \"b\"",
        "{'x-kubernetes-int-or-string':true}|true|spec.f: Invalid value: \"boolean\": spec.f in"
            + " body must be of type integer,string: \"boolean\"",
        "{'type':'object','required':['g']}|{}|spec.f.g: Required value",
        "{'type':'array','maxItems':1,'items':{'type':'integer'}}|[1,2]|spec.f: Too many: 2: must"
            + " have at most 1 item",
        "{'type':'array','x-kubernetes-list-type':'set','items':{'type':'integer'}}|[1,1]|spec.f[1]:"
            + " Duplicate value: 1",
        "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k'],'items':{'type':'object'}}|[{'k':1,'a':1},{'k':1}]|spec.f[1]:"
            + " Duplicate value: {\"k\":1}",
        "{'type':'object','not':{}}|{}|<nil>: Invalid value: \"\": \"spec.f\" must not validate the"
            + " schema (not)"
      })
  void rejectsWithKubernetesMessages(String schema, String value, String message) {
    CustomVersion version = version("'f':" + schema);
    assertThat(errors(version, "'f':" + value, null)).containsExactly(message);
    assertThat(errors(version, "'f':" + value, "'f':" + value)).as("unchanged").isEmpty();
  }

  @Test
  void warnsAboutUnchangedValueThatFailsRule() {
    CustomVersion version =
        version("'a':{'type':'integer','x-kubernetes-validations':[{'rule':'self > 0'}]}");
    List<String> warnings = new ArrayList<>();
    assertThat(version.validate(object("'a':0"), object("'a':0"), warnings::add)).isEmpty();
    assertThat(warnings).containsExactly("spec.a: Invalid value: 0: failed rule: self > 0");
  }

  @Test
  void warnsAboutNewFinalizerWithoutDomain() {
    JsonObject object = json("{'metadata':{'finalizers':['plain','orphan','example.org/a']}}");
    assertThat(version("").warnings(object, null))
        .singleElement()
        .asString()
        .startsWith("metadata.finalizers: \"plain\": prefer a domain-qualified");
    assertThat(version("").warnings(object, object)).isEmpty();
  }

  @Test
  void printerColumnsEvaluateJsonPaths() {
    CustomVersion version =
        new CustomVersion(
            "Job",
            json(
                "{'name':'v1','additionalPrinterColumns':["
                    + "{'name':'Ready','type':'string','jsonPath':'.status.conditions[?(@.type==\\'Ready\\')].status'},"
                    + "{'name':'Count','type':'integer','jsonPath':'.spec.count','priority':1},"
                    + "{'name':'Age','type':'date','jsonPath':'.metadata.creationTimestamp'}]}"
                        .replace("\\'", "\\\"")));
    JsonObject job =
        json(
            "{'metadata':{'name':'a','creationTimestamp':'2026-01-01T00:00:00Z'},'spec':{'count':2},"
                + "'status':{'conditions':[{'type':'Other','status':'False'},{'type':'Ready','status':'True'}]}}");
    assertThat(version.table().columns())
        .extracting(column -> column.name())
        .containsExactly("Name", "Ready", "Count", "Age");
    assertThat(version.table().cells(job, Instant.parse("2026-01-01T00:05:00Z")))
        .containsExactly("a", "True", 2L, "5m");
  }

  /** Where kubectl reports an error, the path selects nothing. */
  @Test
  void evaluatesJsonPathLikeKubectl() {
    JsonObject object =
        json("{'l':[{'t':'a','n':1},{'n':2},{'t':'b','n':3}],'m':{'k':{'t':'a','n':4}}}");
    assertThat(JsonPath.parse(".l[?(@.t!='a')].n").find(object)).containsExactly(3L);
    assertThat(JsonPath.parse(".l[?(@.n==2)].n").find(object)).containsExactly(2L);
    assertThat(JsonPath.parse(".l[-2:].n").find(object)).containsExactly(2L, 3L);
    assertThat(JsonPath.parse(".l[1:9].n").find(object)).isEmpty();
    assertThat(JsonPath.parse(".m[?(@.t=='a')].n").find(object)).isEmpty();
  }

  @Test
  void jsonPathAcceptsUnquotedValuesAndWildcardsOnObjects() {
    JsonObject item = JsonObject.of("t", "a\\\"b", "u", "x", "n", 1);
    JsonObject object = JsonObject.of("l", List.of(item), "m", JsonObject.of("k", item));
    assertThat(JsonPath.parse(".l[?(@.u == x)].n").find(object)).containsExactly(1L);
    assertThat(JsonPath.parse(".l[?(@.t=='a\\\"b')].n").find(object)).containsExactly(1L);
    assertThat(JsonPath.parse(".m[*].n").find(object)).containsExactly(1L);
  }

  @Test
  void parsesJsonPathLikeKubectl() {
    JsonObject object = json("{'a':{'b.c':[{'n':1},{'n':2}]}}");
    assertThat(JsonPath.parse(".a.b\\.c[1].n").first(object)).isEqualTo(2L);
    assertThat(JsonPath.parse(".a['b.c'][-1].n").first(object)).isEqualTo(2L);
    assertThat(JsonPath.parse(".a.b\\.c[*].n").find(object)).containsExactly(1L, 2L);
    assertThat(JsonPath.parse(".a.x[0]").first(object)).isNull();
    assertThatThrownBy(() -> JsonPath.parse("a..b")).isInstanceOf(IllegalArgumentException.class);
  }
}
