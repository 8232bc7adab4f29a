package kontiki.orchestrator.api.cel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.junit.jupiter.api.Test;

class PolicyScopeTest {
  private static final AdmissionVariables REQUEST =
      new AdmissionVariables(
          json(
              "{'spec':{'replicas':3,'template':{'spec':{'containers':[{'name':'a'},{'name':'b'}]}}}}"),
          null,
          json("{'operation':'CREATE'}"),
          null,
          request -> new Authorizer.Decision(true, "", ""));

  private static JsonObject json(String text) {
    return Json.parseObject(text.replace('\'', '"').replace('`', '\''));
  }

  private static Variables bind(PolicyScope scope) {
    return scope.bind(REQUEST, json("{'most':2}"), Budget.ofValidation());
  }

  @Test
  void variablesCanReferenceEarlierVariables() {
    PolicyScope scope =
        PolicyScope.of(
            json(
                "{'paramKind':{'kind':'ConfigMap'},'variables':["
                    + "{'name':'containers','expression':'object.spec.template.spec.containers'},"
                    + "{'name':'count','expression':'size(variables.containers)'},"
                    + "{'name':'broken','expression':'object.spec.other'}]}"));
    Variables variables = bind(scope);
    Budget budget = Budget.ofValidation();
    assertThat(scope.compile("variables.count <= params.most", "bool").test(variables, budget))
        .isTrue();
    assertThatThrownBy(() -> scope.compile("variables.broken == 1").test(variables, budget))
        .hasMessage("composited variable \"broken\" fails to evaluate: no such key: other");
    assertThatThrownBy(() -> scope.compile("variables.count == 'a'"))
        .hasMessageContaining("found no matching overload for '_==_' applied to '(int, string)'");
  }

  @Test
  void reportsInvalidVariablesWithFieldPath() {
    assertThat(
            PolicyScope.check(
                json(
                    "{'variables':[{'name':'a','expression':'variables.b'},{'name':'b','expression':'1'},"
                        + "{'name':'b','expression':'1'},{'name':'1c','expression':'1'}]}"),
                "spec"))
        .extracting(FieldError::text)
        .satisfiesExactly(
            early -> assertThat(early).contains("variables[0].expression", "undefined field 'b'"),
            name -> assertThat(name).contains("must be a valid CEL identifier"));
  }

  @Test
  void variableHidesAnEarlierOneAndCannotRecurse() {
    String variables =
        "{'variables':[{'name':'a','expression':'1'},{'name':'a','expression':'%s'}]}";
    PolicyScope hidden = PolicyScope.of(json(variables.formatted("2")));
    PolicyScope recursive = PolicyScope.of(json(variables.formatted("variables.a + 1")));
    Budget budget = Budget.ofValidation();

    assertThat(hidden.compile("variables.a == 2").test(bind(hidden), budget)).isTrue();
    assertThatThrownBy(() -> recursive.compile("variables.a == 2").test(bind(recursive), budget))
        .hasMessageContaining("refers to itself");
  }

  @Test
  void mutationsConstructObjects() {
    PolicyScope scope = PolicyScope.of(json("{}"));
    Mutation apply =
        scope.mutation(
            json(
                "{'patchType':'ApplyConfiguration','applyConfiguration':{'expression':"
                    + "'Object{spec: Object.spec{replicas: object.spec.replicas + 1,"
                    + " template: Object.spec.template{metadata: Object.spec.template.metadata{"
                    + "labels: {`a`: `b`}}}}}'}}"));
    assertThat(apply.configuration(bind(scope), Budget.ofValidation()))
        .isEqualTo(json("{'spec':{'replicas':4,'template':{'metadata':{'labels':{'a':'b'}}}}}"));
    Mutation patch =
        scope.mutation(
            json(
                "{'patchType':'JSONPatch','jsonPatch':{'expression':'[JSONPatch{op: `add`, path:"
                    + " `/metadata/labels/` + jsonpatch.escapeKey(`a/b`), value: `c`}]'}}"));
    assertThat(patch.patch(bind(scope), Budget.ofValidation()).toString())
        .isEqualTo("[{\"op\":\"add\",\"path\":\"/metadata/labels/a~1b\",\"value\":\"c\"}]");
  }

  @Test
  void rejectsMutationsWithWrongTypes() {
    PolicyScope scope = PolicyScope.of(json("{}"));
    Mutation wrong =
        scope.mutation(
            json(
                "{'patchType':'ApplyConfiguration','applyConfiguration':{'expression':"
                    + "'Object{spec: Object.status{replicas: 1}}'}}"));
    assertThatThrownBy(() -> wrong.configuration(bind(scope), Budget.ofValidation()))
        .hasMessageContaining("unexpected type name \"Object.status\", expected \"Object.spec\"");
    assertThatThrownBy(() ->
            scope.mutation(json("{'patchType':'JSONPatch','jsonPatch':{'expression':'[1]'}}")))
        .hasMessage("must evaluate to list(JSONPatch) but got list(int)");
  }
}
