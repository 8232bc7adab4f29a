package kontiki.node.host;

import java.io.Console;
import java.util.Locale;

/** Asks the user for confirmation on the terminal. */
final class Consent {

  private Consent() {}

  /** Returns whether the user confirms; false if there is no terminal. */
  static boolean given(String question) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return false;
    }
    String answer = console.readLine("%s [y/N] ", question);
    return answer != null && answer.strip().toLowerCase(Locale.ROOT).startsWith("y");
  }
}
