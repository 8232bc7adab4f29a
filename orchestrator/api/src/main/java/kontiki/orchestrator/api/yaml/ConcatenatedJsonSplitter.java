package kontiki.orchestrator.api.yaml;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Splits concatenated JSON objects, as {@code jq} prints them, into YAML documents. Stateless. */
final class ConcatenatedJsonSplitter {
  private ConcatenatedJsonSplitter() {}

  /** Returns the objects as YAML documents. Any other text is returned unchanged. */
  static String asDocuments(String text) {
    if (!text.stripLeading().startsWith("{")) {
      return text;
    }
    List<String> objects = new ArrayList<>();
    try (JsonParser in = new JsonFactory().createParser(ObjectReadContext.empty(), text)) {
      while (in.nextToken() == JsonToken.START_OBJECT) {
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren();
        // JSON has tabs only between tokens, where YAML may not accept them.
        objects.add(
            text.substring(start, (int) in.currentTokenLocation().getCharOffset() + 1)
                .replace('\t', ' '));
      }
      return in.currentToken() == null ? String.join("\n---\n", objects) : text;
    } catch (JacksonException notJson) {
      return text;
    }
  }
}
