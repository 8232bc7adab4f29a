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
record ValidatingPolicy(
    PolicyScope scope,
    MatchConditions conditions,
    List<Validation> validations,
    Map<String, Expression> annotations) {
  /**
   * One validation rule.
   *
   * @param says computes the message; may be null
   * @param message the static message; empty if there is none
   */
  record Validation(Expression rule, @Nullable Expression says, String message, String reason) {}

  /** A validation that failed or could not be evaluated. */
  record Violation(int index, String message, String reason) {}

  /**
   * The result of evaluating a policy.
   *
   * @param annotations the audit annotations
   */
  record Verdict(List<Violation> violations, Map<String, String> annotations) {
    static final Verdict NOTHING = new Verdict(List.of(), Map.of());

    private static Verdict unable(String message, boolean failsOpen) {
      return failsOpen
          ? NOTHING
          : new Verdict(List.of(new Violation(0, message, "Invalid")), Map.of());
    }
  }

  /**
   * Throws {@link kontiki.orchestrator.api.cel.CompilationException} if an expression is invalid.
   */
  static ValidatingPolicy of(JsonObject spec) {
    PolicyScope scope = PolicyScope.of(spec);
    List<Validation> validations = new ArrayList<>();
    for (JsonObject each : spec.objects("validations")) {
      String says = each.string("messageExpression", "");
      validations.add(
          new Validation(
              scope.compile(each.string("expression", ""), "bool"),
              says.isEmpty() ? null : scope.compile(says, "string"),
              each.string("message", "").strip(),
              each.string("reason", "Invalid")));
    }
    Map<String, Expression> annotations = new TreeMap<>();
    for (JsonObject each : spec.objects("auditAnnotations")) {
      annotations.put(
          each.string("key", ""),
          scope.compile(each.string("valueExpression", ""), "string", "null"));
    }
    return new ValidatingPolicy(
        scope, scope.conditions(spec.objects("matchConditions")), validations, annotations);
  }

  /**
   * @param failsOpen whether evaluation errors are ignored
   */
  Verdict judge(AdmissionVariables request, @Nullable JsonObject params, boolean failsOpen) {
    Budget budget = Budget.ofValidation();
    Variables variables = scope.bind(request, params, budget);
    try {
      switch (conditions.match(variables)) {
        case MatchConditions.Outcome.Matches matches -> {
          // The conditions match, so evaluate the policy.
        }
        case MatchConditions.Outcome.DiffersIn differs -> {
          return Verdict.NOTHING;
        }
        case MatchConditions.Outcome.Failed failed -> {
          return Verdict.unable(failed.message(), failsOpen);
        }
      }
      List<Violation> violations = new ArrayList<>();
      for (int i = 0; i < validations.size(); i++) {
        Violation violation = check(i, variables, budget, failsOpen);
        if (violation != null) {
          violations.add(violation);
        }
      }
      return new Verdict(violations, annotate(variables, violations, failsOpen));
    } catch (BudgetException spent) {
      return Verdict.unable(spent.getMessage(), failsOpen);
    }
  }

  private @Nullable Violation check(
      int index, Variables variables, Budget budget, boolean failsOpen) {
    Validation validation = validations.get(index);
    try {
      if (validation.rule().test(variables, budget)) {
        return null;
      }
    } catch (EvaluationException failed) {
      return failsOpen ? null : new Violation(index, validation.rule().failure(failed), "Invalid");
    }
    Expression says = validation.says();
    String made = says == null ? null : says.message(variables, budget);
    String given = made == null ? validation.message() : made;
    String message =
        given.isEmpty() ? "failed expression: " + validation.rule().text().strip() : given;
    return new Violation(index, message, validation.reason());
  }

  private Map<String, String> annotate(
      Variables variables, List<Violation> violations, boolean failsOpen) {
    Map<String, String> made = new TreeMap<>();
    Budget budget = Budget.ofValidation();
    annotations.forEach((key, expression) -> {
      try {
        if (expression.tree(variables, budget) instanceof String text && !text.isBlank()) {
          made.put(key, text.strip());
        }
      } catch (EvaluationException failed) {
        if (!failsOpen) {
          violations.add(new Violation(0, expression.failure(failed), "Invalid"));
        }
      }
    });
    return made;
  }
}
