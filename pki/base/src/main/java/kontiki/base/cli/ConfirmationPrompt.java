package kontiki.base.cli;

import java.io.IOException;
import kontiki.base.platform.Platform;
import kontiki.base.platform.Terminal;

/** Asks the user for confirmation on the terminal, also while standard output is redirected. */
public final class ConfirmationPrompt {

  private ConfirmationPrompt() {}

  /** Returns if the user gave {@code --yes} or agrees to continue, and otherwise throws. */
  public static void require(boolean yes) throws IOException {
    if (!yes && !confirm("Continue?")) {
      throw new IOException("nothing was changed: confirm the prompt, or use --yes");
    }
  }

  /** Returns whether the user confirms; false if there is no terminal. */
  public static boolean confirm(String prompt) {
    Terminal terminal = Platform.terminal();
    if (!terminal.isAttached(Terminal.STDIN) || !terminal.isAttached(Terminal.STDERR)) {
      return false;
    }
    System.err.print(prompt + " [y/N] ");
    System.err.flush();
    String reply = IO.readln();
    return reply != null && reply.strip().matches("(?i)y|yes");
  }
}
