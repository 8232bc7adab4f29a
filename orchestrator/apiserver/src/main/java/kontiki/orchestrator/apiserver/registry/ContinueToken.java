package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * The position at which a paginated list continues.
 *
 * @param revision the revision of the list; 0 for the latest
 * @param start the key of the last returned object, without the resource prefix
 * @param left the number of remaining objects; null if they are not counted
 */
record ContinueToken(long revision, String start, @Nullable Long left) {
  String encode() {
    JsonObject token = JsonObject.of("v", "meta.k8s.io/v1", "rv", revision, "start", start);
    token.putUnlessNull("left", left);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(Json.write(token));
  }

  static ContinueToken parse(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text.getBytes(StandardCharsets.US_ASCII));
      JsonObject token = Json.parseObject(bytes);
      String start = token.string("start", "");
      if (token.string("v", "").equals("meta.k8s.io/v1") && !start.isEmpty()) {
        long left = token.integer("left", 0);
        return new ContinueToken(token.integer("rv", 0), start, left > 0 ? left : null);
      }
    } catch (IllegalArgumentException | TreeSyntaxException e) {
      // Reported below, like any other malformed token.
    }
    throw ApiErrors.badRequest("continue key is not valid");
  }
}
