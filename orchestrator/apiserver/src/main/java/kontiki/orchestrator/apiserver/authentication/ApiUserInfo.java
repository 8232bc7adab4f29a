package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The identity of the user who sends a request.
 *
 * @param uid empty if the user has none
 * @param extra additional attributes from the authenticator
 */
public record ApiUserInfo(
    String name, String uid, List<String> groups, Map<String, List<String>> extra) {
  public static final String ANONYMOUS = "system:anonymous";
  public static final String UNAUTHENTICATED_GROUP = "system:unauthenticated";
  public static final String AUTHENTICATED_GROUP = "system:authenticated";
  public static final String MASTERS_GROUP = "system:masters";
  public static final String NODES_GROUP = "system:nodes";
  public static final String NODE_PREFIX = "system:node:";
  public static final String SERVICE_ACCOUNT_PREFIX = "system:serviceaccount:";

  public ApiUserInfo {
    groups = List.copyOf(groups);
    extra = Collections.unmodifiableMap(new TreeMap<>(extra));
  }

  public static ApiUserInfo of(String name, String... groups) {
    return new ApiUserInfo(name, "", List.of(groups), Map.of());
  }

  /** Reads a user's {@code uid}, {@code groups} and {@code extra} from a review. */
  public static ApiUserInfo fromJson(String name, JsonObject fields) {
    Map<String, List<String>> extra = new TreeMap<>();
    JsonObject given = fields.objectOrEmpty("extra");
    given.keys().forEach(key -> extra.put(key, given.strings(key)));
    return new ApiUserInfo(name, fields.string("uid", ""), fields.strings("groups"), extra);
  }

  public static ApiUserInfo anonymous() {
    return of(ANONYMOUS, UNAUTHENTICATED_GROUP);
  }

  /** Returns the placeholder user for a request that failed authentication. */
  public static ApiUserInfo unknown() {
    return of("");
  }

  /** Returns the API server's own user. */
  public static ApiUserInfo apiServer() {
    return of("system:apiserver", MASTERS_GROUP, AUTHENTICATED_GROUP);
  }

  public boolean isAnonymous() {
    return name.equals(ANONYMOUS);
  }

  /** Returns this user with system:authenticated added, or system:unauthenticated if anonymous. */
  public ApiUserInfo authenticated() {
    String group = isAnonymous() ? UNAUTHENTICATED_GROUP : AUTHENTICATED_GROUP;
    if (groups.contains(group) || groups.contains(UNAUTHENTICATED_GROUP)) {
      return this;
    }
    List<String> all = new ArrayList<>(groups);
    all.add(group);
    return new ApiUserInfo(name, uid, all, extra);
  }

  /** Returns the node name if this user is a node, otherwise an empty string. */
  public String nodeName() {
    return name.startsWith(NODE_PREFIX) && groups.contains(NODES_GROUP)
        ? name.substring(NODE_PREFIX.length())
        : "";
  }

  /** Adds the user's {@code uid}, {@code groups} and {@code extra}, unless they are empty. */
  public JsonObject addDetailsTo(JsonObject target) {
    target.putUnlessEmpty("uid", uid);
    target.putUnlessEmpty("groups", groups);
    target.putUnlessEmpty("extra", extraJson());
    return target;
  }

  public JsonObject extraJson() {
    JsonObject json = new JsonObject();
    extra.forEach(json::put);
    return json;
  }
}
