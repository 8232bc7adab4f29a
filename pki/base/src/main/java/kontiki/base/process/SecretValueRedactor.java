package kontiki.base.process;

import java.util.BitSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the values of Secrets, and JWTs, in a short message from another program. Each line of a
 * value is searched for by itself, and is also found where the message is cut off in it. A value
 * that the program has encoded or printed in part is not found. Stateless.
 */
public final class SecretValueRedactor {
  /** Shorter lines would match parts of any word. */
  private static final int MIN_LENGTH = 6;

  /** Bounds the work for one message. */
  private static final int MAX_LINES = 4096;

  private static final Pattern JWT = Pattern.compile("eyJ[\\w-]{16,}+[\\w.-]*+");

  private SecretValueRedactor() {}

  public static String redact(String message, Stream<String> values) {
    BitSet secret = new BitSet();
    JWT.matcher(message).results().forEach(token -> secret.set(token.start(), token.end()));
    values
        .flatMap(String::lines)
        .limit(MAX_LINES)
        .map(String::strip)
        .filter(line -> line.length() >= MIN_LENGTH)
        .forEach(line -> mark(message, line, secret));
    StringBuilder result = new StringBuilder();
    int end = 0;
    for (int start = secret.nextSetBit(0); start >= 0; start = secret.nextSetBit(end)) {
      result.append(message, end, start).append("[redacted]");
      end = secret.nextClearBit(start);
    }
    return result.append(message, end, message.length()).toString();
  }

  private static void mark(String message, String line, BitSet secret) {
    String head = line.substring(0, MIN_LENGTH);
    int start = message.indexOf(head);
    while (start >= 0) {
      int length = Math.min(line.length(), message.length() - start);
      boolean found = message.regionMatches(start, line, 0, length);
      if (found) {
        secret.set(start, start + length);
      }
      start = message.indexOf(head, start + (found ? length : 1));
    }
  }
}
