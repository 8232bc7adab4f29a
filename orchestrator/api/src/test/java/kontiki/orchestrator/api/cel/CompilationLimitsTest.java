package kontiki.orchestrator.api.cel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelValidationException;
import dev.cel.compiler.CelCompiler;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The expressions here are just past the limits, so a test also finishes if a limit is missing. */
class CompilationLimitsTest {
  private static final String DOUBLING = "[1]" + ".map(x,{x:x})".repeat(8) + ".size()==1";
  private static final String TOO_COMPLEX = "the expression is too complex";

  static Stream<String> tooComplex() {
    String declared = "";
    String unified = "true";
    for (int i = 0; i < 8; i++) {
      declared += "[].all(v%d,".formatted(i);
      unified += " && v%d == {v%d:v%2$d}".formatted(i, i + 1);
    }
    return Stream.of(
        DOUBLING,
        "optional.of(1)" + ".optMap(x,{x:x})".repeat(8) + ".hasValue()",
        "[1]" + ".map(x,type({x:x}))".repeat(8) + ".size()==1",
        // Each comparison is small, but doubles the type of v0.
        declared + "[].all(v8," + unified + ")".repeat(9),
        "[".repeat(100) + "1" + "]".repeat(100) + ".size()==1",
        "1<1&&".repeat(9_000) + "true");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("tooComplex")
  void refusesSelector(String expression) {
    assertThatThrownBy(() -> DeviceSelectors.compile(expression))
        .isInstanceOf(CompilationException.class)
        .hasMessageContaining(TOO_COMPLEX);
  }

  @Test
  void refusesRulesAndMatchConditions() {
    var scope = ValidationRule.Scope.forNewRules(JsonObject.of("type", "string"), false);
    assertThatThrownBy(() -> scope.rule(JsonObject.of("rule", DOUBLING)))
        .hasMessage(
            "compilation failed: the expression is too complex: one of its types has more than 100"
                + " parts; nest fewer lists and maps, or wrap an inner value in dyn()");
    assertThat(
            MatchConditions.check(List.of(JsonObject.of("name", "a", "expression", DOUBLING)), "c"))
        .extracting(FieldError::detail)
        .singleElement()
        .asString()
        .contains(TOO_COMPLEX);
    assertThat(DeviceSelectors.problems(DOUBLING.replace("{x:x}", "dyn({x:x})"))).isEmpty();
  }

  @Test
  void refusesTypeThatGrowsAcrossVariables() {
    JsonArray variables = new JsonArray();
    variables.append(JsonObject.of("name", "v0", "expression", "1"));
    for (int i = 0; i < 8; i++) {
      String text = "{variables.v%d: variables.v%1$d}".formatted(i);
      variables.append(JsonObject.of("name", "v" + (i + 1), "expression", text));
    }
    assertThatThrownBy(() -> PolicyScope.of(JsonObject.of("variables", variables)))
        .hasMessageContaining(TOO_COMPLEX);
  }

  @Test
  void storedObjectStaysUpdatable() {
    StructType type = BuiltinSchemas.forKind("resource.k8s.io", "v1", "DeviceClass");
    JsonObject selector = JsonObject.of("cel", JsonObject.of("expression", DOUBLING));
    JsonObject stored =
        JsonObject.of("spec", JsonObject.of("selectors", JsonArray.copyOf(List.of(selector))));
    assertThat(Validation.create(type, stored)).hasSize(1);
    JsonObject labeled = stored.deepCopy();
    labeled.ensureObject("metadata").put("labels", JsonObject.of("a", "b"));
    assertThat(Validation.update(type, labeled, stored)).isEmpty();
  }

  @Test
  void longExpressionReportsFewerErrors() {
    assertThat(DeviceSelectors.problems("[" + "a,".repeat(1_000) + "]").getFirst().length())
        .isLessThan(300_000);
  }

  static Stream<String> ordinary() {
    return Stream.of(
        "[{'a': [1]}, {}].map(m, m[?'a'].orValue([]).filter(i, i > 0)).flatten() + [] == [1]",
        "{'a': {'b': []}}.transformMap(k, v, v.b + [k]).all(k, v, type(v) == list && k in v)",
        "(true ? [] : [dyn(1)]).exists_one(x, x.y == optional.none() || [x, null].size() > 1)",
        IntStream.range(0, 100)
            .mapToObj(i -> "['a'].all(s, s.size() < %d || s + 'b' in ['c', 'd'])".formatted(i))
            .collect(Collectors.joining(" && ")));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("ordinary")
  void infersTheLibrarysTypesFarBelowTheLimit(String expression) throws CelValidationException {
    CelCompiler library = CelBaseEnvironment.COMPILER;
    BoundedInference inference = new BoundedInference();
    CelAbstractSyntaxTree tree = new BoundedCompiler(library).check(expression, inference);
    CelAbstractSyntaxTree expected = library.compile(expression).getAst();
    assertThat(tree.getExpr()).isEqualTo(expected.getExpr());
    assertThat(tree.getTypeMap()).isEqualTo(expected.getTypeMap());
    assertThat(tree.getReferenceMap()).isEqualTo(expected.getReferenceMap());
    assertThat(inference.steps()).isLessThan(BoundedInference.MAX_STEPS / 10);
  }
}
