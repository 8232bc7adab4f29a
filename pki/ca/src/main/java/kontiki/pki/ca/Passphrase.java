package kontiki.pki.ca;

import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Reads the passphrase of a PKCS #12 file from the first line of a file, or from the terminal. It
 * is never a command-line argument, which any user of the host could read.
 */
final class Passphrase {
  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description = "File whose first line is the PKCS #12 passphrase (default: prompt for it).")
  private @Nullable Path file;

  /** Reads the passphrase of an existing file. */
  char[] present(String what) {
    return file == null ? typed("Passphrase for " + what + ": ") : ofFile(file);
  }

  /** Reads a new passphrase, which must not be empty. At a terminal it is entered twice. */
  char[] chosen(String what) {
    char[] first = present(what);
    if (first.length == 0) {
      throw new PkiException("the passphrase is empty, which would leave the key unprotected");
    }
    TextFiles.passphraseProblem(first)
        .ifPresent(problem -> {
          throw new PkiException(problem);
        });
    if (file == null && !Arrays.equals(first, typed("Repeat the passphrase: "))) {
      throw new PkiException("the passphrases do not match: try again");
    }
    return first;
  }

  private static char[] ofFile(Path file) {
    try {
      return TextFiles.readPassphrase(file).toCharArray();
    } catch (IOException e) {
      throw new UncheckedIOException(PkiFiles.explain(e), e);
    }
  }

  private static char[] typed(String prompt) {
    Console console = System.console();
    char[] typed = console == null || !console.isTerminal() ? null : console.readPassword(prompt);
    if (typed == null) {
      throw new PkiException(
          "cannot prompt for the passphrase without a terminal: use --passphrase-file");
    }
    return typed;
  }
}
