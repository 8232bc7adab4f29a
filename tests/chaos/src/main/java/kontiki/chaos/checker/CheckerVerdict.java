package kontiki.chaos.checker;

import java.util.List;

/** The result of checking a history. Only {@link Valid} counts as a pass. */
public sealed interface CheckerVerdict {

  String checker();

  String summary();

  /** The property holds; {@code summary} says how much was checked. */
  record Valid(String checker, String summary) implements CheckerVerdict {}

  /** The property is violated; {@code evidence} shows where, one entry per output line. */
  record Invalid(String checker, String summary, List<String> evidence) implements CheckerVerdict {}

  /** The checker ran out of time or memory, or the history has too little data. */
  record Undecided(String checker, String summary) implements CheckerVerdict {}
}
