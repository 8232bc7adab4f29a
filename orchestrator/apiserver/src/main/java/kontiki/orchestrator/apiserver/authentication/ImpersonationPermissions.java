package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;

/**
 * Builds the authorization attributes that a caller needs to impersonate an identity. Pure.
 *
 * @param group the API group of the users, groups, serviceaccounts and nodes resources
 */
record ImpersonationPermissions(ApiUserInfo caller, String verb, String group) {
  AuthorizationAttributes node(String name) {
    return permission(group, "nodes", "", "", name);
  }

  /** Returns one permission each for the name, every group, the uid and every extra value. */
  List<AuthorizationAttributes> user(ApiUserInfo target) {
    List<AuthorizationAttributes> permissions = new ArrayList<>();
    permissions.add(
        ServiceAccountName.parse(target)
            .map(account ->
                permission(group, "serviceaccounts", "", account.namespace(), account.name()))
            .orElseGet(() -> permission(group, "users", "", "", target.name())));
    target.groups().forEach(name -> permissions.add(permission(group, "groups", "", "", name)));
    if (!target.uid().isEmpty()) {
      permissions.add(permission(ImpersonationMode.GROUP, "uids", "", "", target.uid()));
    }
    for (Map.Entry<String, List<String>> extra : target.extra().entrySet()) {
      for (String value : extra.getValue()) {
        permissions.add(
            permission(ImpersonationMode.GROUP, "userextras", extra.getKey(), "", value));
      }
    }
    return permissions;
  }

  private AuthorizationAttributes permission(
      String apiGroup, String resource, String subresource, String namespace, String name) {
    return new AuthorizationAttributes(
        caller, verb, true, apiGroup, "v1", resource, subresource, namespace, name, "");
  }

  /** A service account parsed from a user name. */
  record ServiceAccountName(String namespace, String name) {
    static Optional<ServiceAccountName> parse(ApiUserInfo user) {
      String[] parts = user.name().split(":", -1);
      boolean valid =
          user.name().startsWith(ApiUserInfo.SERVICE_ACCOUNT_PREFIX)
              && parts.length == 4
              && Names.dnsLabel(parts[2]).isEmpty()
              && Names.dnsSubdomain(parts[3]).isEmpty();
      return valid ? Optional.of(new ServiceAccountName(parts[2], parts[3])) : Optional.empty();
    }
  }
}
