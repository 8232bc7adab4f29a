package kontiki.orchestrator.client.internal.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Removes {@code managedFields} from JSON before it is parsed. They make up half of a pod, no
 * controller reads them, and their keys differ in every object, which bloats the parser's symbol
 * tables. No kind has another list with this name. Stateless.
 */
public final class ManagedFieldsStripper {
  private static final byte[] KEY = "\"managedFields\":[".getBytes(StandardCharsets.US_ASCII);

  private ManagedFieldsStripper() {}

  /** Strips the fields in place, moving the rest to the front, and returns the new length. */
  public static int strip(byte[] json) {
    int kept = 0;
    int from = 0;
    for (int found = find(json, 0); found >= 0; found = find(json, from)) {
      System.arraycopy(json, from, json, kept, found - from);
      kept += found - from;
      from = endOfArray(json, found + KEY.length);
      while (from < json.length && Character.isWhitespace(json[from])) {
        from++;
      }
      while (kept > 0 && Character.isWhitespace(json[kept - 1])) {
        kept--;
      }
      if (from < json.length && json[from] == ',') {
        from++;
      } else if (kept > 0 && json[kept - 1] == ',') {
        kept--;
      }
    }
    System.arraycopy(json, from, json, kept, json.length - from);
    return kept + json.length - from;
  }

  private static int find(byte[] json, int from) {
    for (int i = from; i <= json.length - KEY.length; i++) {
      // An escaped quote is part of another key.
      if (json[i] == '"'
          && Arrays.equals(json, i, i + KEY.length, KEY, 0, KEY.length)
          && (i == 0 || json[i - 1] != '\\')) {
        return i;
      }
    }
    return -1;
  }

  /** Returns the offset after the array's closing bracket. */
  private static int endOfArray(byte[] json, int inside) {
    int depth = 1;
    int at = inside;
    for (boolean inString = false; at < json.length && depth > 0; at++) {
      switch (json[at]) {
        case '"' -> inString = !inString;
        case '\\' -> at++;
        case '[' -> depth += inString ? 0 : 1;
        case ']' -> depth -= inString ? 0 : 1;
        default -> {}
      }
    }
    return Math.min(at, json.length);
  }
}
