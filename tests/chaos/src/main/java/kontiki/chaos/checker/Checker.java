package kontiki.chaos.checker;

import kontiki.chaos.history.History;

/**
 * Checks one property of a history. Apart from time limits it is a pure function: the same history
 * gets the same verdict.
 */
public interface Checker {

  /**
   * Returns the short name shown in the output, such as {@code linearizable} or {@code
   * lost-writes}.
   */
  String name();

  Verdict check(History history);
}
