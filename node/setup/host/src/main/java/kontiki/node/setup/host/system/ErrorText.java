package kontiki.node.setup.host.system;

import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.base.files.FileErrors;

/** Makes the errors of programs fit for a message. Pure. */
public final class ErrorText {
  private static final int MAX_CHARS = 400;
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}|\\p{Cf}|[\\x80-\\x9f]");

  private ErrorText() {}

  /** Keeps the start and the end. The text may contain the names of a tenant's files. */
  public static String oneLine(String text) {
    String line =
        text.lines()
            .map(each -> CONTROL.matcher(each).replaceAll(" ").strip())
            .filter(each -> !each.isEmpty())
            .distinct()
            .collect(Collectors.joining(" "));
    return line.length() <= MAX_CHARS
        ? line
        : line.substring(0, MAX_CHARS / 2)
            + " ... "
            + line.substring(line.length() - MAX_CHARS / 2);
  }

  public static String of(Exception failure) {
    return oneLine(
        failure instanceof IOException io
            ? FileErrors.message(io)
            : String.valueOf(failure.getMessage()));
  }
}
