package kontiki.orchestrator.logs;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes the lines of a Java stack trace that follow the line with the exception. */
public final class StackTraces {
  private static final List<byte[]> INDENTED =
      Stream.of("at ", "... ", "Suppressed: ").map(StackTraces::bytes).toList();
  private static final byte[] CAUSE = bytes("Caused by: ");

  private StackTraces() {}

  /** Whether {@code text[from, to)} belongs to the previous line of the same stream. */
  public static boolean isContinuation(byte[] text, int from, int to) {
    int start = from;
    while (start < to && (text[start] == ' ' || text[start] == '\t')) {
      start++;
    }
    for (int i = 0; start > from && i < INDENTED.size(); i++) {
      if (startsWith(text, start, to, INDENTED.get(i))) {
        return true;
      }
    }
    return startsWith(text, start, to, CAUSE);
  }

  private static boolean startsWith(byte[] text, int from, int to, byte[] prefix) {
    return to - from >= prefix.length
        && Arrays.equals(text, from, from + prefix.length, prefix, 0, prefix.length);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
