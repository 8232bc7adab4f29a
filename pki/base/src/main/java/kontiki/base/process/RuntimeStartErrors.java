package kontiki.base.process;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the command from an error of runc or crun about a program that it cannot run. They quote
 * the command after {@code $(VARIABLE)} is expanded, so it can contain a Secret's value. Stateless.
 */
public final class RuntimeStartErrors {
  /**
   * The error can repeat the command without quotes, and can be cut off. So everything is taken to
   * be the command, up to a known cause or else the end of the message.
   */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?s)(\\bexec: (\\\\*+\")|\\b(?:executable file|the path|open) (`)).*?"
              + "(?=: (?:executable file not found|no such file or directory|permission denied"
              + "|is a directory)|(?<=`) (?:not found|is not a regular file)|\\z)");

  private RuntimeStartErrors() {}

  /** Returns one message, with the replacement in place of each command that it quotes. */
  public static String replaceCommand(String message, String replacement) {
    return COMMAND
        .matcher(message)
        .replaceAll("$1" + Matcher.quoteReplacement(replacement) + "$2$3");
  }
}
