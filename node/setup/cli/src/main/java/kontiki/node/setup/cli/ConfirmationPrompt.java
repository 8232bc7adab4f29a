package kontiki.node.setup.cli;

import java.io.Console;
import java.util.Locale;

/** Asks the user for confirmation on the terminal. */
public final class ConfirmationPrompt {

  private ConfirmationPrompt() {}

  /** Returns whether the user confirms; false if there is no terminal. */
  public static boolean confirm(String prompt) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      return false;
    }
    String reply = console.readLine("%s [y/N] ", prompt);
    return reply != null && reply.strip().toLowerCase(Locale.ROOT).startsWith("y");
  }
}
