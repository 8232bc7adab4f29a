package kontiki.orchestrator.api.cel;

/** Thrown when a validation exhausts its cost budget. No further expressions are evaluated. */
public final class BudgetException extends RuntimeException {
  static final String MESSAGE =
      "validation failed due to running out of cost budget, no further validation rules will be"
          + " run";

  BudgetException() {
    super(MESSAGE, null, false, false);
  }

  @Override
  public String getMessage() {
    return MESSAGE;
  }
}
