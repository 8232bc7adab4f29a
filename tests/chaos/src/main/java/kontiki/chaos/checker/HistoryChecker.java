package kontiki.chaos.checker;

import kontiki.chaos.history.RunHistory;

/**
 * Checks one property of a history. Apart from time limits it is a pure function: the same history
 * gets the same verdict.
 */
public interface HistoryChecker {

  /** Returns the short name for the output, such as {@code linearizable} or {@code lost-writes}. */
  String name();

  CheckerVerdict check(RunHistory history);
}
