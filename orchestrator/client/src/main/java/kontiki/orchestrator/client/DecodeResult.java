package kontiki.orchestrator.client;

import java.util.Arrays;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.client.internal.json.ManagedFieldsStripper;

/** The result of decoding one object, so that a bad one does not fail a whole list or watch. */
sealed interface DecodeResult<T> {
  record Readable<T>(T object) implements DecodeResult<T> {}

  record Unreadable<T>(UnreadableObject object) implements DecodeResult<T> {}

  /**
   * Parses a response with the API server's own parser, which accepts anything that the server
   * stores.
   *
   * @throws ApiException if the response is not JSON
   */
  static JsonObject tree(byte[] json) {
    int length = ManagedFieldsStripper.strip(json);
    try {
      return kontiki.orchestrator.api.tree.Json.parseObject(
          Arrays.copyOf(json, length), JsonLimits.TRUSTED);
    } catch (TreeSyntaxException e) {
      throw new ApiException(
          0, "MalformedAnswer", "the API server's response is not JSON", null, e);
    }
  }
}
