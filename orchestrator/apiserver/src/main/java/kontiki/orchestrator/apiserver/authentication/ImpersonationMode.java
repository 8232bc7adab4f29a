package kontiki.orchestrator.apiserver.authentication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.apiserver.authorization.Attributes;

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
  private static final String KEYS = "authentication.kubernetes.io/associated-node-keys";

  private final String word;

  ImpersonationMode(String word) {
    this.word = word;
  }

  String verb() {
    return "impersonate:" + word;
  }

  boolean appliesTo(User caller, User wanted) {
    boolean nameOnly = wanted.equals(User.of(wanted.name()));
    return switch (this) {
      case ASSOCIATED_NODE ->
          ARBITRARY_NODE.appliesTo(caller, wanted)
              && isAccount(caller)
              && List.of(node(wanted)).equals(caller.extra().get(ServiceAccountTokens.NODE_NAME));
      case ARBITRARY_NODE ->
          nameOnly
              && wanted.name().startsWith(User.NODE_PREFIX)
              && Names.dnsSubdomain(node(wanted)).isEmpty();
      case SERVICE_ACCOUNT -> nameOnly && isAccount(wanted);
      case USER_INFO ->
          !wanted.name().startsWith(User.NODE_PREFIX)
              && !wanted.name().startsWith(User.SERVICE_ACCOUNT_PREFIX)
              && !wanted.groups().contains(User.MASTERS_GROUP)
              && !wanted.groups().contains("")
              && wanted.extra().entrySet().stream().allMatch(ImpersonationMode::isSound);
    };
  }

  private static String node(User user) {
    return user.name().substring(User.NODE_PREFIX.length());
  }

  private static boolean isAccount(User user) {
    return ImpersonationRights.Account.of(user).isPresent();
  }

  /** Returns whether the key is a lower-case, domain-prefixed path and no value is empty. */
  private static boolean isSound(Map.Entry<String, List<String>> extra) {
    String[] parts = extra.getKey().split("/", 2);
    return parts.length == 2
        && Names.dnsSubdomain(parts[0]).isEmpty()
        && parts[1].matches("[a-z0-9/._~%!$&'()*+,;=:-]+")
        && !extra.getValue().contains("");
  }

  /** Returns all permissions that the caller needs in this mode. */
  List<Attributes> rights(Attributes request, User wanted) {
    User caller = this == ASSOCIATED_NODE ? onAnyNode(request.user()) : request.user();
    ImpersonationRights of = new ImpersonationRights(caller, verb(), GROUP);
    List<Attributes> rights = new ArrayList<>();
    rights.add(request.with(caller, "impersonate-on:" + word + ":" + request.verb()));
    rights.addAll(
        switch (this) {
          case ASSOCIATED_NODE -> List.of(of.node("*"));
          case ARBITRARY_NODE -> List.of(of.node(node(wanted)));
          case SERVICE_ACCOUNT, USER_INFO -> of.user(wanted);
        });
    return rights;
  }

  /**
   * Exposes only the keys of the extras, so that authorizers decide the same for all pods of a
   * service account.
   */
  private static User onAnyNode(User caller) {
    return new User(
        caller.name(),
        caller.uid(),
        caller.groups(),
        Map.of(KEYS, List.copyOf(caller.extra().keySet())));
  }

  /** Adds the group that this mode implies. */
  User completed(User wanted) {
    return switch (this) {
      case ASSOCIATED_NODE, ARBITRARY_NODE -> User.of(wanted.name(), User.NODES_GROUP);
      case SERVICE_ACCOUNT, USER_INFO -> wanted;
    };
  }
}
