package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.apiserver.authorization.Attributes;

/**
 * Builds the authorization attributes that a caller needs to impersonate an identity. Pure.
 *
 * @param group the API group of the users, groups, serviceaccounts and nodes resources
 */
record ImpersonationRights(User caller, String verb, String group) {
  Attributes node(String name) {
    return right(group, "nodes", "", "", name);
  }

  /** Returns one permission each for the name, every group, the uid and every extra value. */
  List<Attributes> user(User wanted) {
    List<Attributes> rights = new ArrayList<>();
    rights.add(
        Account.of(wanted)
            .map(one -> right(group, "serviceaccounts", "", one.namespace(), one.name()))
            .orElseGet(() -> right(group, "users", "", "", wanted.name())));
    wanted.groups().forEach(name -> rights.add(right(group, "groups", "", "", name)));
    if (!wanted.uid().isEmpty()) {
      rights.add(right(ImpersonationMode.GROUP, "uids", "", "", wanted.uid()));
    }
    for (Map.Entry<String, List<String>> extra : wanted.extra().entrySet()) {
      for (String value : extra.getValue()) {
        rights.add(right(ImpersonationMode.GROUP, "userextras", extra.getKey(), "", value));
      }
    }
    return rights;
  }

  private Attributes right(String of, String resource, String part, String namespace, String name) {
    return new Attributes(caller, verb, true, of, "v1", resource, part, namespace, name, "");
  }

  /** A service account parsed from a user name. */
  record Account(String namespace, String name) {
    static Optional<Account> of(User user) {
      String[] parts = user.name().split(":", -1);
      boolean isOne =
          user.name().startsWith(User.SERVICE_ACCOUNT_PREFIX)
              && parts.length == 4
              && Names.dnsLabel(parts[2]).isEmpty()
              && Names.dnsSubdomain(parts[3]).isEmpty();
      return isOne ? Optional.of(new Account(parts[2], parts[3])) : Optional.empty();
    }
  }
}
