package kontiki.kvstore.server.takeover;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.kvstore.api.pb.Member;

/**
 * etcd's v2 store, which every raft snapshot contains: a tree of nodes with {@code Children} and
 * {@code Value}. The membership is under {@code /0} and client keys are under {@code /1}.
 *
 * @param keys the client keys
 */
record EtcdV2Store(List<Member> members, List<String> keys) {
  private static final String KEYS_PREFIX = "/1";

  /**
   * @throws JsonParseException if the JSON is not a v2 store
   */
  static EtcdV2Store parse(ByteString json) {
    JsonObject root = MemberJson.object(MemberJson.object(json).get("Root"));
    List<Member> members = new ArrayList<>();
    for (Map.Entry<String, JsonElement> member :
        children(child(child(root, "0"), "members")).entrySet()) {
      members.add(member(member.getKey(), MemberJson.object(member.getValue())));
    }
    List<String> keys = new ArrayList<>();
    addKeys(KEYS_PREFIX, child(root, "1"), keys);
    return new EtcdV2Store(members, keys);
  }

  private static Member member(String id, JsonObject node) {
    Member.Builder member = MemberJson.member(value(child(node, "raftAttributes"))).toBuilder();
    JsonObject attributes = child(node, "attributes");
    if (attributes.has("Value")) {
      member.mergeFrom(MemberJson.member(value(attributes)));
    }
    try {
      return member.setID(Long.parseUnsignedLong(id, 16)).build();
    } catch (NumberFormatException e) {
      throw new JsonParseException("not a member ID: " + id, e);
    }
  }

  private static JsonObject value(JsonObject node) {
    return MemberJson.object(MemberJson.text(node, "Value"));
  }

  /** A directory has a Children object, possibly empty; a key has null. */
  private static void addKeys(String path, JsonObject node, List<String> keys) {
    if (node.has("Value") && !(node.get("Children") instanceof JsonObject)) {
      keys.add(path);
    }
    children(node)
        .entrySet()
        .forEach(child ->
            addKeys(path + "/" + child.getKey(), MemberJson.object(child.getValue()), keys));
  }

  /** Returns the named child, or an empty object if there is none. */
  private static JsonObject child(JsonObject node, String name) {
    return children(node).get(name) instanceof JsonObject child ? child : new JsonObject();
  }

  private static JsonObject children(JsonObject node) {
    return node.get("Children") instanceof JsonObject children ? children : new JsonObject();
  }
}
