package kontiki.orchestrator.compose.load;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.ScannerImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.tokens.Token;

/** SnakeYAML Engine refuses '.' and '/' in the name of an anchor, which YAML and Docker allow. */
final class YamlAnchors {
  private static final Pattern CANDIDATE = Pattern.compile("[&*][^\\s,\\[\\]{}&*]++");

  private YamlAnchors() {}

  /** Returns the text with other characters in such names. Docker allows only ASCII there. */
  static String forParser(String text) {
    // This copy has its tokens at the same positions, but its scalars may have changed too.
    String copy =
        CANDIDATE
            .matcher(text)
            .replaceAll(name ->
                Matcher.quoteReplacement(
                    name.group().replace('.', '\u00b7').replace('/', '\u00f7')));
    if (copy.equals(text)) {
      return text;
    }
    int[] result = text.codePoints().toArray();
    int[] replaced = copy.codePoints().toArray();
    LoadSettings settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
    try {
      for (var tokens = new ScannerImpl(settings, new StreamReader(settings, copy));
          tokens.hasNext(); ) {
        Token token = tokens.next();
        if (token.getTokenId() == Token.ID.Anchor || token.getTokenId() == Token.ID.Alias) {
          int start = token.getStartMark().orElseThrow().getIndex();
          int end = token.getEndMark().orElseThrow().getIndex();
          System.arraycopy(replaced, start, result, start, end - start);
        }
      }
    } catch (YamlEngineException | IllegalArgumentException invalid) {
      // The caller's parser reports the error.
      return new String(result, 0, result.length);
    }
    return new String(result, 0, result.length);
  }
}
