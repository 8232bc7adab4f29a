package kontiki.kvstore.server.takeover;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import kontiki.kvstore.api.pb.Member;

/**
 * Parses members as etcd encodes them in its WAL and snapshots: {@code {"id":1,"peerURLs":["..."],
 * "isLearner":true,"name":"m1","clientURLs":["..."]}}. Empty fields may be omitted. Malformed input
 * throws {@link JsonParseException}.
 */
final class MemberJson {
  private MemberJson() {}

  static JsonObject object(ByteString json) {
    return object(json.toStringUtf8());
  }

  static JsonObject object(String json) {
    return object(JsonParser.parseString(json));
  }

  static JsonObject object(JsonElement element) {
    if (element instanceof JsonObject object) {
      return object;
    }
    throw new JsonParseException("not an object");
  }

  /** Parses a member. Its ID is 0 if the object has none. */
  static Member member(JsonObject json) {
    return Member.newBuilder()
        .setID(json.has("id") ? id(json.get("id")) : 0)
        .setName(text(json, "name"))
        .setIsLearner(flag(json, "isLearner"))
        .addAllPeerURLs(strings(json, "peerURLs"))
        .addAllClientURLs(strings(json, "clientURLs"))
        .build();
  }

  static boolean flag(JsonObject json, String name) {
    return "true".equals(text(json, name));
  }

  static List<String> strings(JsonObject json, String name) {
    List<String> strings = new ArrayList<>();
    if (json.get(name) instanceof JsonArray array) {
      array.forEach(element -> strings.add(text(element)));
    }
    return strings;
  }

  /** Returns the field's value, or an empty string if it is absent. */
  static String text(JsonObject json, String name) {
    JsonElement value = json.get(name);
    return value == null || value.isJsonNull() ? "" : text(value);
  }

  private static String text(JsonElement element) {
    if (!element.isJsonPrimitive()) {
      throw new JsonParseException("not a string");
    }
    return element.getAsString();
  }

  private static long id(JsonElement id) {
    try {
      return Long.parseUnsignedLong(text(id));
    } catch (NumberFormatException e) {
      throw new JsonParseException("not a member ID", e);
    }
  }
}
