package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.apiserver.authorization.Attributes;

/**
 * The questions to an authorizer whether a caller may be somebody else. Pure.
 *
 * @param group the API group in which users, groups, accounts and nodes are named
 */
record ImpersonationRights(User caller, String verb, String group) {
  Attributes node(String name) {
    return right(group, "nodes", "", "", name);
  }

  /** One for the name, each group, the uid and each value of an extra. */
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

  /** The service account that a user's name stands for. */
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
