package kontiki.orchestrator.api.cel;

import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * The variables available to the expressions of one admission policy: the request, {@code params}
 * if the policy has a {@code paramKind}, and the policy's own {@code variables}, each of which can
 * reference earlier ones (apiserver, pkg/admission/plugin/cel/composition.go). Immutable and
 * thread-safe.
 */
public final class PolicyScope {
  private static final String VARIABLES = "variables";
  private static final List<String> RESERVED_WORDS =
      List.of(
          ("true false null in as break const continue else for function if import let loop"
                  + " package namespace return var void while")
              .split(" ", -1));

  private final Environment environment;
  private final Map<String, Expression> variables;

  private PolicyScope(Environment environment, Map<String, Expression> variables) {
    this.environment = environment;
    this.variables = variables;
  }

  /**
   * Compiles the variables of a policy.
   *
   * @param spec the spec of a ValidatingAdmissionPolicy or MutatingAdmissionPolicy
   * @throws CompilationException if a variable is invalid
   */
  public static PolicyScope of(JsonObject spec) {
    PolicyScope scope = baseScope(spec);
    for (JsonObject variable : spec.objects(VARIABLES)) {
      scope = scope.with(variable);
    }
    return scope;
  }

  private static PolicyScope baseScope(JsonObject spec) {
    Environment request = AdmissionVariables.environment();
    Environment base =
        spec.object("paramKind") == null
            ? request
            : request.with("params", SimpleType.DYN, List.of());
    return new PolicyScope(declareVariables(base, Map.of()), Map.of());
  }

  /**
   * Creates a scope with typed objects, for type-checking a stored policy. A variable that fails
   * the type check is declared as {@code dyn}.
   *
   * @param params the type of the params, or null if there is none
   * @param types the struct types that the object and the params use
   */
  static PolicyScope typed(
      JsonObject spec, CelType object, @Nullable CelType params, ResourceCelTypes types) {
    Environment base =
        AdmissionVariables.environment()
            .with("object", object, types.structs())
            .with("oldObject", object, List.of());
    if (spec.object("paramKind") != null) {
      base = base.with("params", params == null ? SimpleType.DYN : params, List.of());
    }
    Map<String, CelType> variables = new LinkedHashMap<>();
    for (JsonObject variable : spec.objects(VARIABLES)) {
      CelType type;
      try {
        type =
            declareVariableTypes(base, variables)
                .check(variable.string("expression", ""))
                .getResultType();
      } catch (CompilationException typeError) {
        type = SimpleType.DYN;
      }
      variables.put(variable.string("name", ""), type);
    }
    return new PolicyScope(declareVariableTypes(base, variables), Map.of());
  }

  /** Returns the CEL compiler's diagnostics, or an empty string if the expression is valid. */
  String issues(String text) {
    try {
      environment.check(text);
      return "";
    } catch (CompilationException invalid) {
      return invalid.issues();
    }
  }

  private static Environment declareVariables(Environment base, Map<String, Expression> variables) {
    Map<String, CelType> types = new LinkedHashMap<>();
    variables.forEach((name, expression) -> types.put(name, expression.type()));
    return declareVariableTypes(base, types);
  }

  private static Environment declareVariableTypes(Environment base, Map<String, CelType> types) {
    StructType fields = CelBaseEnvironment.struct("kubernetes.variables", types);
    return base.with(VARIABLES, fields, List.of(fields));
  }

  private PolicyScope with(JsonObject variable) {
    Expression expression = environment.compile(variable.string("expression", ""));
    Map<String, Expression> extended = new LinkedHashMap<>(variables);
    extended.put(variable.string("name", ""), expression);
    return new PolicyScope(declareVariables(environment, extended), extended);
  }

  /**
   * Returns the validation errors of a policy's variables.
   *
   * @param path the field path of the spec
   */
  public static List<FieldError> check(JsonObject spec, String path) {
    List<FieldError> errors = new ArrayList<>();
    var _ = checked(spec, path, errors);
    return errors;
  }

  /**
   * Validates a policy's variables, and returns a scope in which to validate its other expressions.
   * A variable hides an earlier one of the same name. One that does not compile has any type.
   *
   * @param path the field path of the spec
   * @param errors receives the validation errors
   */
  public static PolicyScope checked(JsonObject spec, String path, List<FieldError> errors) {
    PolicyScope scope = baseScope(spec);
    List<JsonObject> all = spec.objects(VARIABLES);
    for (int i = 0; i < all.size(); i++) {
      String itemPath = path + "." + VARIABLES + "[" + i + "]";
      String name = all.get(i).string("name", "");
      String text = all.get(i).string("expression", "");
      if (name.isBlank()) {
        errors.add(FieldError.required(itemPath + ".name", "name is not specified"));
      } else if (!name.matches("[A-Za-z_][A-Za-z0-9_]*") || RESERVED_WORDS.contains(name)) {
        errors.add(FieldError.invalid(itemPath + ".name", name, "must be a valid CEL identifier"));
      }
      if (text.isBlank()) {
        errors.add(FieldError.required(itemPath + ".expression", "expression is not specified"));
        continue;
      }
      try {
        scope = scope.with(all.get(i));
      } catch (CompilationException invalid) {
        errors.add(FieldError.invalid(itemPath + ".expression", text, invalid.getMessage()));
        scope = scope.with(JsonObject.of("name", name, "expression", "dyn(null)"));
      }
    }
    return scope;
  }

  /** Compiles an expression; see {@link Environment#compile}. */
  public Expression compile(String text, String... results) {
    return environment.compile(text, results);
  }

  /**
   * Returns the validation errors of a required expression field.
   *
   * @param path the field path of the expression
   */
  public List<FieldError> check(String text, String path, String... results) {
    return ExpressionFieldValidator.check(text, path, environment, results);
  }

  /**
   * Compiles an entry of a policy's {@code mutations}.
   *
   * @throws CompilationException if the expression is invalid
   */
  public Mutation mutation(JsonObject mutation) {
    boolean applies = mutation.string("patchType", "").equals("ApplyConfiguration");
    String text =
        mutation
            .objectOrEmpty(applies ? "applyConfiguration" : "jsonPatch")
            .string("expression", "");
    return Mutation.of(environment, text, applies);
  }

  /** Compiles match conditions; see {@link MatchConditions#of}. */
  public MatchConditions conditions(List<JsonObject> conditions) {
    return MatchConditions.of(conditions, environment);
  }

  /** Validates match conditions; see {@link MatchConditions#check}. */
  public List<FieldError> checkConditions(List<JsonObject> conditions, String path) {
    return MatchConditions.check(conditions, path, environment);
  }

  /**
   * Binds the variables for one request. The policy's own variables are evaluated lazily, at most
   * once. The result is not thread-safe.
   *
   * @param params an object of the policy's {@code paramKind}, or null if there is none
   * @param budget the budget charged for evaluating the policy's own variables
   */
  public Variables bind(AdmissionVariables request, @Nullable JsonObject params, Budget budget) {
    return new Bound(request, params, budget);
  }

  private final class Bound implements Variables, CelValues.LazyFields {
    private final AdmissionVariables request;
    private final @Nullable JsonObject params;
    private final Budget budget;
    private final Map<String, Object> computed = new HashMap<>();

    Bound(AdmissionVariables request, @Nullable JsonObject params, Budget budget) {
      this.request = request;
      this.params = params;
      this.budget = budget;
    }

    @Override
    public @Nullable Object find(String name) {
      return switch (name) {
        case VARIABLES -> this;
        case "params" -> CelValues.of(params);
        default -> request.find(name);
      };
    }

    @Override
    public @Nullable Object field(String name) {
      Expression expression = variables.get(name);
      if (expression == null) {
        return null;
      }
      Object value = computed.get(name);
      if (value == null) {
        // A variable that hides an earlier one can refer to itself.
        computed.put(name, new EvaluationException("variable \"" + name + "\" refers to itself"));
        value = compute(name, expression);
        computed.put(name, value);
      }
      if (value instanceof EvaluationException failed) {
        throw failed;
      }
      return value;
    }

    private Object compute(String name, Expression expression) {
      try {
        return expression.evaluate(this, budget);
      } catch (EvaluationException failed) {
        return new EvaluationException(
            "composited variable \"" + name + "\" fails to evaluate: " + failed.getMessage());
      }
    }
  }
}
