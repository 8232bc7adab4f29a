package kontiki.pki.ca.internal.files;

import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import kontiki.base.files.FileErrors;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Reads the passphrase of a key or key store from the first line of a file, or from the terminal.
 * It is never a command-line argument, which any user of the host could read.
 */
public final class Pkcs12PassphraseOption {
  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the passphrase of the key or key store (default: prompt for"
              + " it).")
  private @Nullable Path file;

  /** Reads the passphrase of an existing file. */
  public char[] readExisting(String target) {
    return file == null ? prompt("Passphrase for " + target + ": ") : readFile(file);
  }

  /** Reads a new passphrase, which must not be empty. At a terminal it is entered twice. */
  public char[] readNew(String target) {
    char[] first = readExisting(target);
    if (first.length == 0) {
      throw new PkiException("the passphrase is empty, which would leave the key unprotected");
    }
    TextFiles.passphraseProblem(first)
        .ifPresent(problem -> {
          throw new PkiException(problem);
        });
    if (file == null && !Arrays.equals(first, prompt("Repeat the passphrase: "))) {
      throw new PkiException("the passphrases do not match: try again");
    }
    return first;
  }

  private static char[] readFile(Path file) {
    try {
      return TextFiles.readPassphrase(file).toCharArray();
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.message(e), e);
    }
  }

  private static char[] prompt(String prompt) {
    Console console = System.console();
    char[] typed = console == null || !console.isTerminal() ? null : console.readPassword(prompt);
    if (typed == null) {
      throw new PkiException(
          "cannot prompt for the passphrase without a terminal: use --passphrase-file");
    }
    return typed;
  }
}
