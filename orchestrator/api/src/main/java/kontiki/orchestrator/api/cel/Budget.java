package kontiki.orchestrator.api.cel;

/**
 * The remaining cost budget shared by the expressions of one validation. One unit is roughly one
 * comparison. The limits are the same as in Kubernetes (apiserver, pkg/apis/cel). Not thread-safe.
 */
public final class Budget {

  private static final long VALIDATION = 10_000_000;
  private static final long MATCH_CONDITIONS = 2_500_000;

  private long remaining;

  private Budget(long remaining) {
    this.remaining = remaining;
  }

  /** Creates the budget for a custom resource's validation rules, or for one policy binding. */
  public static Budget ofValidation() {
    return new Budget(VALIDATION);
  }

  /** Creates the budget for the match conditions of a webhook or policy. */
  public static Budget ofMatchConditions() {
    return new Budget(MATCH_CONDITIONS);
  }

  void spend(long cost) {
    remaining -= cost;
    if (remaining < 0) {
      throw new BudgetException();
    }
  }
}
