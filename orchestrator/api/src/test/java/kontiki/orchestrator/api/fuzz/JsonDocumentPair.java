package kontiki.orchestrator.api.fuzz;

import java.nio.charset.StandardCharsets;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/** Two JSON documents from one fuzzer input: the first line and the remainder. */
record JsonDocumentPair(JsonObject first, Object second) {
  /**
   * Returns null if the input does not hold two such documents, in which case there is nothing to
   * test.
   */
  static @Nullable JsonDocumentPair of(byte[] input) {
    String text = new String(input, StandardCharsets.UTF_8);
    int end = text.indexOf('\n');
    if (end < 0) {
      return null;
    }
    try {
      Object second = Json.parse(text.substring(end + 1).getBytes(StandardCharsets.UTF_8));
      return second == null
          ? null
          : new JsonDocumentPair(Json.parseObject(text.substring(0, end)), second);
    } catch (TreeSyntaxException malformed) {
      return null;
    }
  }
}
