package kontiki.orchestrator.apiserver.admission.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.cel.AdmissionVariables;
import kontiki.orchestrator.api.cel.Budget;
import kontiki.orchestrator.api.cel.BudgetException;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.Expression;
import kontiki.orchestrator.api.cel.MatchConditions;
import kontiki.orchestrator.api.cel.PolicyScope;
import kontiki.orchestrator.api.cel.Variables;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/** The compiled expressions of a ValidatingAdmissionPolicy. Immutable and thread-safe. */
record CompiledValidatingPolicy(
    PolicyScope scope,
    MatchConditions conditions,
    List<Validation> validations,
    Map<String, Expression> annotations) {
  /**
   * One validation rule.
   *
   * @param messageExpression computes the message; may be null
   * @param message the static message; empty if there is none
   */
  record Validation(
      Expression rule, @Nullable Expression messageExpression, String message, String reason) {}

  /** A validation that failed or could not be evaluated. */
  record Violation(String message, String reason) {}

  /** The violations and audit annotations from evaluating a policy. */
  record Result(List<Violation> violations, Map<String, String> annotations) {
    static final Result EMPTY = new Result(List.of(), Map.of());

    static Result ofError(String message, boolean failsOpen) {
      return failsOpen ? EMPTY : new Result(List.of(new Violation(message, "Invalid")), Map.of());
    }
  }

  /**
   * Throws {@link kontiki.orchestrator.api.cel.CompilationException} if an expression is invalid.
   */
  static CompiledValidatingPolicy of(JsonObject spec) {
    PolicyScope scope = PolicyScope.of(spec);
    List<Validation> validations = new ArrayList<>();
    for (JsonObject each : spec.objects("validations")) {
      String messageExpression = each.string("messageExpression", "");
      validations.add(
          new Validation(
              scope.compile(each.string("expression", ""), "bool"),
              messageExpression.isEmpty() ? null : scope.compile(messageExpression, "string"),
              each.string("message", "").strip(),
              each.string("reason", "Invalid")));
    }
    Map<String, Expression> annotations = new TreeMap<>();
    for (JsonObject each : spec.objects("auditAnnotations")) {
      annotations.put(
          each.string("key", ""),
          scope.compile(each.string("valueExpression", ""), "string", "null"));
    }
    return new CompiledValidatingPolicy(
        scope, scope.conditions(spec.objects("matchConditions")), validations, annotations);
  }

  /**
   * @param failsOpen whether evaluation errors are ignored
   */
  Result evaluate(AdmissionVariables request, @Nullable JsonObject params, boolean failsOpen) {
    Budget budget = Budget.ofValidation();
    Variables variables = scope.bind(request, params, budget);
    try {
      switch (conditions.match(variables)) {
        case MatchConditions.Outcome.Matches matches -> {
          // The conditions match, so evaluate the policy.
        }
        case MatchConditions.Outcome.DiffersIn differs -> {
          return Result.EMPTY;
        }
        case MatchConditions.Outcome.Failed failed -> {
          return Result.ofError(failed.message(), failsOpen);
        }
      }
      List<Violation> violations = new ArrayList<>();
      for (Validation validation : validations) {
        Violation violation = check(validation, variables, budget, failsOpen);
        if (violation != null) {
          violations.add(violation);
        }
      }
      return new Result(violations, annotate(variables, violations, failsOpen));
    } catch (BudgetException e) {
      return Result.ofError(e.getMessage(), failsOpen);
    }
  }

  private static @Nullable Violation check(
      Validation validation, Variables variables, Budget budget, boolean failsOpen) {
    try {
      if (validation.rule().test(variables, budget)) {
        return null;
      }
    } catch (EvaluationException failed) {
      return failsOpen ? null : new Violation(validation.rule().failure(failed), "Invalid");
    }
    Expression messageExpression = validation.messageExpression();
    String evaluated =
        messageExpression == null ? null : messageExpression.message(variables, budget);
    String given = evaluated == null ? validation.message() : evaluated;
    String message =
        given.isEmpty() ? "failed expression: " + validation.rule().text().strip() : given;
    return new Violation(message, validation.reason());
  }

  private Map<String, String> annotate(
      Variables variables, List<Violation> violations, boolean failsOpen) {
    Map<String, String> evaluated = new TreeMap<>();
    Budget budget = Budget.ofValidation();
    annotations.forEach((key, expression) -> {
      try {
        if (expression.tree(variables, budget) instanceof String text && !text.isBlank()) {
          evaluated.put(key, text.strip());
        }
      } catch (EvaluationException failed) {
        if (!failsOpen) {
          violations.add(new Violation(expression.failure(failed), "Invalid"));
        }
      }
    });
    return evaluated;
  }
}
