package kontiki.orchestrator.api.cel;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelReference;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.cel.internal.runtime.CelCostTracker;
import kontiki.orchestrator.api.cel.internal.runtime.CelEvalNode;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelPlanner;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import org.jspecify.annotations.Nullable;

/** A compiled CEL expression. Immutable and thread-safe. */
public final class Expression {
  private static final int MAX_MESSAGE_BYTES = 5 * 1024;

  private final String text;
  private final CelType type;
  private final CelEvalNode program;
  private final int locals;
  private final Set<String> referencedNames;

  Expression(String text, CelAbstractSyntaxTree tree, CelFunctionRegistry functions) {
    this.text = text;
    this.type = tree.getResultType();
    CelPlanner planner = new CelPlanner(tree, functions);
    this.program = planner.plan();
    this.locals = planner.locals();
    this.referencedNames =
        tree.getReferenceMap().values().stream()
            .map(CelReference::name)
            .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the source text. */
  public String text() {
    return text;
  }

  CelType type() {
    return type;
  }

  /** Returns whether the result type has the given CEL name. */
  boolean hasType(String typeName) {
    return CelTypes.format(type).equals(typeName);
  }

  /** Returns whether the expression references a variable. */
  boolean references(String variable) {
    return referencedNames.contains(variable);
  }

  /**
   * Evaluates the expression and returns the CEL value.
   *
   * @throws EvaluationException if evaluation fails or exceeds the per-expression cost limit
   * @throws BudgetException if the budget is exhausted
   */
  Object evaluate(Variables variables, Budget budget) {
    CelEvalNode.Frame frame = new CelEvalNode.Frame(variables, locals);
    try {
      return program.run(frame);
    } catch (CelCostTracker.LimitException limit) {
      throw EvaluationException.tooCostly(String.valueOf(limit.getMessage()));
    } finally {
      budget.spend(frame.meter().cost());
    }
  }

  /** Evaluates a boolean expression; see {@link #evaluate}. */
  public boolean test(Variables variables, Budget budget) {
    return Boolean.TRUE.equals(evaluate(variables, budget));
  }

  /** Evaluates the expression to a JSON tree that the caller owns; see {@link #evaluate}. */
  public @Nullable Object tree(Variables variables, Budget budget) {
    return CelValues.toTree(evaluate(variables, budget));
  }

  /**
   * Evaluates a message expression. Returns null if evaluation fails or the result is not a
   * non-empty, single-line string of at most 5 KiB.
   */
  public @Nullable String message(Variables variables, Budget budget) {
    Object value;
    try {
      value = evaluate(variables, budget);
    } catch (EvaluationException failed) {
      return null;
    }
    String message = value instanceof String result ? result.strip() : "";
    boolean valid =
        !message.isEmpty()
            && message.indexOf('\n') < 0
            && message.getBytes(StandardCharsets.UTF_8).length <= MAX_MESSAGE_BYTES;
    return valid ? message : null;
  }

  /** Formats the error message for a failed evaluation. */
  public String failure(EvaluationException failed) {
    return "expression '" + text + "' resulted in error: " + failed.getMessage();
  }
}
