package kontiki.orchestrator.api.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import java.util.Optional;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.cel.internal.runtime.CelCostEstimator;
import kontiki.orchestrator.api.cel.internal.runtime.SchemaValueViews;
import kontiki.orchestrator.api.cel.internal.schema.SchemaSizeEstimator;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** A compiled entry of a schema's {@code x-kubernetes-validations}. Immutable and thread-safe. */
public final class ValidationRule {
  private final JsonObject source;
  private final Expression rule;
  private final double cost;
  private final @Nullable Message message;
  private final SchemaValueViews views;

  private record Message(Expression expression, double cost) {}

  private ValidationRule(
      JsonObject source,
      Expression rule,
      double cost,
      @Nullable Message message,
      SchemaValueViews views) {
    this.source = source;
    this.rule = rule;
    this.cost = cost;
    this.message = message;
    this.views = views;
  }

  /** Compiles the rules of one schema against its types. Callers cache the compiled rules. */
  public static final class Scope {
    private final JsonObject schema;
    private final boolean isResource;
    private final boolean isNew;
    private final SchemaValueViews views;
    private final Environment environment;
    private final Environment optionalOldSelfEnvironment;

    /**
     * @param schema a JSONSchemaProps, which must not be modified afterwards
     * @param isResource whether the schema describes a whole resource, with a kind and a name
     */
    public Scope(JsonObject schema, boolean isResource) {
      this(schema, isResource, false);
    }

    /** Creates a scope with the further checks for rules that are about to be stored. */
    public static Scope forNewRules(JsonObject schema, boolean isResource) {
      return new Scope(schema, isResource, true);
    }

    private Scope(JsonObject schema, boolean isResource, boolean isNew) {
      this.isNew = isNew;
      this.views = SchemaValueViews.of(schema);
      this.schema = schema;
      this.isResource = isResource;
      this.environment = SchemaCelTypes.environment(schema, isResource, false);
      this.optionalOldSelfEnvironment = SchemaCelTypes.environment(schema, isResource, true);
    }

    /** Returns whether the schema gives {@code self} a type. */
    public boolean isTyped() {
      return SchemaCelTypes.isTyped(schema, isResource);
    }

    /**
     * Compiles a rule.
     *
     * @throws CompilationException if the rule is invalid
     */
    public ValidationRule rule(JsonObject source) {
      String text = source.string("rule", "");
      CelAbstractSyntaxTree tree = check(source, text);
      Expression rule = new Expression(text, tree, CelBaseEnvironment.FUNCTIONS);
      if (!rule.hasType("bool")) {
        throw new CompilationException("cel expression must evaluate to a bool");
      }
      return new ValidationRule(
          source, rule, CelCostEstimator.of(tree, schema, isResource), null, views);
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

    private CelAbstractSyntaxTree check(JsonObject source, String text) {
      Environment declared =
          source.bool("optionalOldSelf") ? optionalOldSelfEnvironment : environment;
      return isNew ? declared.checkNew(text) : declared.check(text);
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
      CelAbstractSyntaxTree tree;
      try {
        tree = check(rule.source, text);
      } catch (CompilationException invalid) {
        throw new CompilationException("messageExpression " + invalid.getMessage());
      }
      Expression message = new Expression(text, tree, CelBaseEnvironment.FUNCTIONS);
      if (!message.hasType("string")) {
        throw new CompilationException("messageExpression must evaluate to a string");
      }
      double cost = CelCostEstimator.of(tree, schema, isResource);
      return new ValidationRule(
          rule.source, rule.rule, rule.cost, new Message(message, cost), views);
    }
  }

  /** Returns the estimated worst-case cost of the {@code messageExpression}, or 0 without one. */
  public double messageCost() {
    return message == null ? 0 : message.cost();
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
          case "self" -> views.view(self);
          case "oldSelf" ->
              source.bool("optionalOldSelf")
                  ? Optional.ofNullable(old).map(views::view)
                  : views.view(old);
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
      String evaluated = message.expression().message(variables(self, old), budget);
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
