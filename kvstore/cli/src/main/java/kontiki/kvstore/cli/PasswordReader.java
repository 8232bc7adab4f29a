package kontiki.kvstore.cli;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;

/** Reads passwords from the terminal or standard input to keep them out of the process list. */
public final class PasswordReader {
  private static final int MAX_BYTES = 1024;

  private PasswordReader() {}

  /** Prompts on the terminal without echo. Without a terminal, reads exactly one line of input. */
  static String read(String prompt, InputStream in) {
    Console terminal = terminal();
    if (terminal == null) {
      return readLine(in);
    }
    char[] typed = terminal.readPassword("%s", prompt);
    if (typed == null) {
      throw KvCommandException.badArguments("failed to ask password: unexpected end of input");
    }
    return new String(typed);
  }

  /** Reads a new password. On a terminal, prompts twice for confirmation. */
  public static String readNew(String user, InputStream in) {
    if (terminal() == null) {
      return readLine(in);
    }
    String typed = read("Password of " + user + ": ", in);
    if (typed.isEmpty()) {
      throw KvCommandException.badArguments("empty password");
    }
    if (!typed.equals(read("Type password of " + user + " again for confirmation: ", in))) {
      throw KvCommandException.badArguments("given passwords are different");
    }
    return typed;
  }

  /** Reads one line and leaves the rest of the input for the command. */
  public static String readLine(InputStream in) {
    var line = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        if (line.size() == MAX_BYTES) {
          throw KvCommandException.badArguments(
              "the first line of the input is too long for a password");
        }
        line.write(next);
      }
    } catch (IOException e) {
      throw new KvCommandException(
          KvCommandException.ExitCode.IO, "cannot read the password: " + e.getMessage(), e);
    }
    if (line.toString(StandardCharsets.ISO_8859_1).indexOf(0) >= 0) {
      throw KvCommandException.badArguments(
          "the password contains NUL characters; save the password file as UTF-8");
    }
    return TextFiles.decodeLeniently(line.toByteArray()).stripTrailing();
  }

  private static @Nullable Console terminal() {
    Console console = System.console();
    return console != null && console.isTerminal() ? console : null;
  }
}
