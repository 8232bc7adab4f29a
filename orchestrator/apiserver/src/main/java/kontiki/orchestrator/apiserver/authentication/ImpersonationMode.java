package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;

/**
 * The constrained impersonation modes (KEP-5284), in the order in which they are tried. Each needs
 * two permissions: {@code impersonate:MODE} on the target identity and {@code
 * impersonate-on:MODE:VERB} on the requested resource. Pure.
 */
enum ImpersonationMode {
  /** A pod's service account impersonates the node named in its token. */
  ASSOCIATED_NODE("associated-node"),
  ARBITRARY_NODE("arbitrary-node"),
  SERVICE_ACCOUNT("serviceaccount"),
  /** Impersonates any other user. Only this mode allows groups, a uid and extras. */
  USER_INFO("user-info");

  static final String GROUP = "authentication.k8s.io";
  private static final String NODE_KEYS_EXTRA = "authentication.kubernetes.io/associated-node-keys";

  private final String modeName;

  ImpersonationMode(String modeName) {
    this.modeName = modeName;
  }

  String verb() {
    return "impersonate:" + modeName;
  }

  boolean appliesTo(ApiUserInfo caller, ApiUserInfo target) {
    boolean nameOnly = target.equals(ApiUserInfo.of(target.name()));
    return switch (this) {
      case ASSOCIATED_NODE ->
          ARBITRARY_NODE.appliesTo(caller, target)
              && isServiceAccount(caller)
              && List.of(node(target))
                  .equals(caller.extra().get(ServiceAccountTokenIssuer.NODE_NAME));
      case ARBITRARY_NODE ->
          nameOnly
              && target.name().startsWith(ApiUserInfo.NODE_PREFIX)
              && Names.dnsSubdomain(node(target)).isEmpty();
      case SERVICE_ACCOUNT -> nameOnly && isServiceAccount(target);
      case USER_INFO ->
          !target.name().startsWith(ApiUserInfo.NODE_PREFIX)
              && !target.name().startsWith(ApiUserInfo.SERVICE_ACCOUNT_PREFIX)
              && !target.groups().contains(ApiUserInfo.MASTERS_GROUP)
              && !target.groups().contains("")
              && target.extra().entrySet().stream().allMatch(ImpersonationMode::isValidExtra);
    };
  }

  private static String node(ApiUserInfo user) {
    return user.name().substring(ApiUserInfo.NODE_PREFIX.length());
  }

  private static boolean isServiceAccount(ApiUserInfo user) {
    return ImpersonationPermissions.ServiceAccountName.parse(user).isPresent();
  }

  /** Returns whether the key is a lower-case, domain-prefixed path and no value is empty. */
  private static boolean isValidExtra(Map.Entry<String, List<String>> extra) {
    String[] parts = extra.getKey().split("/", 2);
    return parts.length == 2
        && Names.dnsSubdomain(parts[0]).isEmpty()
        && parts[1].matches("[a-z0-9/._~%!$&'()*+,;=:-]+")
        && !extra.getValue().contains("");
  }

  /** Returns all permissions that the caller needs in this mode. */
  List<AuthorizationAttributes> requiredPermissions(
      AuthorizationAttributes request, ApiUserInfo target) {
    ApiUserInfo caller =
        this == ASSOCIATED_NODE ? withExtraKeysOnly(request.user()) : request.user();
    ImpersonationPermissions permissions = new ImpersonationPermissions(caller, verb(), GROUP);
    List<AuthorizationAttributes> requiredPermissions = new ArrayList<>();
    requiredPermissions.add(
        request.with(caller, "impersonate-on:" + modeName + ":" + request.verb()));
    requiredPermissions.addAll(
        switch (this) {
          case ASSOCIATED_NODE -> List.of(permissions.node("*"));
          case ARBITRARY_NODE -> List.of(permissions.node(node(target)));
          case SERVICE_ACCOUNT, USER_INFO -> permissions.user(target);
        });
    return requiredPermissions;
  }

  /** Exposes only the extras' keys, so authorizers treat all pods of a service account alike. */
  private static ApiUserInfo withExtraKeysOnly(ApiUserInfo caller) {
    return new ApiUserInfo(
        caller.name(),
        caller.uid(),
        caller.groups(),
        Map.of(NODE_KEYS_EXTRA, List.copyOf(caller.extra().keySet())));
  }

  /** Adds the group that this mode implies. */
  ApiUserInfo withImplicitGroups(ApiUserInfo target) {
    return switch (this) {
      case ASSOCIATED_NODE, ARBITRARY_NODE ->
          ApiUserInfo.of(target.name(), ApiUserInfo.NODES_GROUP);
      case SERVICE_ACCOUNT, USER_INFO -> target;
    };
  }
}
