package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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

  /** Returns this user with the system:authenticated group added. */
  public ApiUserInfo authenticated() {
    if (groups.contains(AUTHENTICATED_GROUP) || isAnonymous()) {
      return this;
    }
    List<String> all = new ArrayList<>(groups);
    all.add(AUTHENTICATED_GROUP);
    return new ApiUserInfo(name, uid, all, extra);
  }

  /** Returns the node name if this user is a node, otherwise an empty string. */
  public String nodeName() {
    return name.startsWith(NODE_PREFIX) && groups.contains(NODES_GROUP)
        ? name.substring(NODE_PREFIX.length())
        : "";
  }
}
