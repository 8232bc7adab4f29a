package kontiki.orchestrator.cli.problems.checks;

/** Why a check of one object has no result. */
public sealed interface IncompleteCheck {
  /** Returns the text for the user. */
  String reason();

  /** The namespace has used up its budget of comparisons. */
  record OverBudget() implements IncompleteCheck {
    @Override
    public String reason() {
      return "its namespace has too many selectors, rules and ports to compare";
    }
  }

  /** The check threw an exception, which no object that the API server accepts should cause. */
  record Bug(RuntimeException exception) implements IncompleteCheck {
    @Override
    public String reason() {
      return "a check failed because of a bug in Kontiki (KONTIKI_LOG=debug shows where): "
          + exception;
    }
  }
}
