package kontiki.base.files;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.ScalarToken;

/**
 * Helps SnakeYAML Engine with special characters. For example, it lacks the escapes for U+2028 and
 * U+2029, which kubectl writes.
 */
public final class YamlEscapes {
  private static final Pattern ESCAPE = Pattern.compile("\\\\[\\\\LP]");

  private YamlEscapes() {}

  /** Returns the text with those two as Unicode escapes. Its lines keep their numbers. */
  public static String forParser(String text) {
    // This copy can be scanned, and has its double-quoted scalars at the same positions.
    String copy = text.replace("\\L", "\\N").replace("\\P", "\\N");
    if (copy.equals(text)) {
      return text;
    }
    LoadSettings settings = LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build();
    StringBuilder result = new StringBuilder();
    int done = 0;
    int doneCodePoints = 0;
    try {
      for (var tokens = new ScannerImpl(settings, new StreamReader(settings, copy));
          tokens.hasNext(); ) {
        if (tokens.next() instanceof ScalarToken scalar
            && scalar.getStyle() == ScalarStyle.DOUBLE_QUOTED) {
          int from = scalar.getStartMark().orElseThrow().getIndex();
          int to = scalar.getEndMark().orElseThrow().getIndex();
          int start = text.offsetByCodePoints(done, from - doneCodePoints);
          int end = text.offsetByCodePoints(start, to - from);
          result.append(text, done, start).append(replace(text.substring(start, end)));
          done = end;
          doneCodePoints = to;
        }
      }
    } catch (YamlEngineException invalid) {
      // The caller's parser reports the error.
      return result + replace(text.substring(done));
    }
    return result + text.substring(done);
  }

  private static String replace(String quoted) {
    return ESCAPE
        .matcher(quoted)
        .replaceAll(escape ->
            Matcher.quoteReplacement(
                switch (escape.group()) {
                  case "\\L" -> "\\u2028";
                  case "\\P" -> "\\u2029";
                  default -> escape.group();
                }));
  }

  /**
   * Returns an addition to the message of a syntax error, or an empty string. Text that was copied
   * from a web page can have non-breaking spaces, which look like spaces but are none in YAML.
   */
  public static String syntaxHint(String text) {
    int space = text.indexOf('\u00a0');
    return space < 0
        ? ""
        : "; check the non-breaking space on line " + text.substring(0, space + 1).lines().count();
  }
}
