package kontiki.orchestrator.api.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import java.util.Optional;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.CelCostEstimator;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.cel.internal.schema.SchemaSizeEstimator;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** A compiled entry of a schema's {@code x-kubernetes-validations}. Immutable and thread-safe. */
public final class ValidationRule {
  private final JsonObject source;
  private final Expression rule;
  private final double cost;
  private final @Nullable Expression message;

  private ValidationRule(
      JsonObject source, Expression rule, double cost, @Nullable Expression message) {
    this.source = source;
    this.rule = rule;
    this.cost = cost;
    this.message = message;
  }

  /** Compiles the rules of one schema against its types. Callers cache the compiled rules. */
  public static final class Scope {
    private final JsonObject schema;
    private final boolean isResource;
    private final Environment environment;
    private final Environment optionalOldSelfEnvironment;

    /**
     * @param schema a JSONSchemaProps, which must not be modified afterwards
     * @param isResource whether the schema describes a whole resource, with a kind and a name
     */
    public Scope(JsonObject schema, boolean isResource) {
      this.schema = schema;
      this.isResource = isResource;
      this.environment = SchemaCelTypes.environment(schema, isResource, false);
      this.optionalOldSelfEnvironment = SchemaCelTypes.environment(schema, isResource, true);
    }

    /**
     * Compiles a rule.
     *
     * @throws CompilationException if the rule is invalid
     */
    public ValidationRule rule(JsonObject source) {
      String text = source.string("rule", "");
      CelAbstractSyntaxTree tree = environment(source).check(text);
      Expression rule = new Expression(text, tree, CelBaseEnvironment.FUNCTIONS);
      if (!rule.hasType("bool")) {
        throw new CompilationException("cel expression must evaluate to a bool");
      }
      return new ValidationRule(source, rule, CelCostEstimator.of(tree, schema), null);
    }

    /**
     * Returns the estimated worst-case cost of a rule for one request.
     *
     * @param cardinality the maximum number of values of this schema in one object, or negative if
     *     only the request size limits it
     */
    public double cost(ValidationRule rule, long cardinality) {
      return rule.cost
          * (cardinality < 0
              ? SchemaSizeEstimator.maxOccurrences(schema, isResource)
              : cardinality);
    }

    private Environment environment(JsonObject source) {
      return source.bool("optionalOldSelf") ? optionalOldSelfEnvironment : environment;
    }

    /**
     * Returns the rule with its {@code messageExpression} compiled, if it has one.
     *
     * @throws CompilationException if the message expression is invalid
     */
    public ValidationRule withMessage(ValidationRule rule) {
      String text = rule.source.string("messageExpression", "");
      if (text.isEmpty()) {
        return rule;
      }
      Expression message;
      try {
        message = environment(rule.source).compile(text);
      } catch (CompilationException invalid) {
        throw new CompilationException("messageExpression " + invalid.getMessage());
      }
      if (!message.hasType("string")) {
        throw new CompilationException("messageExpression must evaluate to a string");
      }
      return new ValidationRule(rule.source, rule.rule, rule.cost, message);
    }
  }

  /** Returns the rule as written in the schema. */
  public JsonObject source() {
    return source;
  }

  /** Returns whether this is a transition rule, which by default does not apply to new values. */
  public boolean usesOldSelf() {
    return rule.references("oldSelf");
  }

  /** Binds {@code self} and {@code oldSelf}. */
  private Variables variables(Object self, @Nullable Object old) {
    return name ->
        switch (name) {
          case "self" -> CelValues.of(self);
          case "oldSelf" ->
              source.bool("optionalOldSelf") ? Optional.ofNullable(old) : CelValues.of(old);
          default -> null;
        };
  }

  /**
   * Returns whether a value satisfies the rule.
   *
   * @param old the previous value, or null if the value is new
   * @throws EvaluationException if evaluation fails
   * @throws BudgetException if the budget is exhausted
   */
  public boolean holds(Object self, @Nullable Object old, Budget budget) {
    return rule.test(variables(self, old), budget);
  }

  /** Returns the error message for a value that violates the rule. */
  public String message(Object self, @Nullable Object old, Budget budget) {
    if (message != null) {
      String evaluated = message.message(variables(self, old), budget);
      if (evaluated != null) {
        return evaluated;
      }
    }
    String configured = source.string("message", "").strip();
    return configured.isEmpty() ? "failed rule: " + source.string("rule", "").strip() : configured;
  }

  /** Returns the text that identifies the rule in errors: its message, or else its expression. */
  public String name() {
    String configured = source.string("message", "").strip();
    return configured.isEmpty() ? source.string("rule", "").strip() : configured;
  }
}
