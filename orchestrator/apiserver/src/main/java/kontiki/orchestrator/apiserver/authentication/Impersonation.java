package kontiki.orchestrator.apiserver.authentication;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.pki.transport.Headers;

/**
 * Handles the Impersonate-User, -Group, -Uid and -Extra-* headers. Each value must be authorized,
 * either for this request ({@link ImpersonationMode}) or for all requests. Thread-safe.
 */
public final class Impersonation {
  private static final String EXTRA = "impersonate-extra-";

  private final Authorizer authorizer;

  public Impersonation(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  /**
   * The impersonated user.
   *
   * @param constraint the constrained impersonation verb that allowed this request; empty if
   *     unconstrained
   */
  public record Acting(User user, String constraint) {}

  /**
   * Authorizes the requested impersonation. Returns empty if the request has no impersonation
   * headers.
   */
  public Optional<Acting> decide(Attributes request, Headers headers) {
    return wanted(headers).map(wanted -> acting(request, wanted));
  }

  /** Returns the effective user, considering only the unconstrained impersonate verb. */
  public User apply(User caller, Headers headers) {
    return wanted(headers).map(wanted -> unconstrained(caller, wanted)).orElse(caller);
  }

  private Acting acting(Attributes request, User wanted) {
    for (ImpersonationMode mode : ImpersonationMode.values()) {
      if (mode.appliesTo(request.user(), wanted)
          && mode.rights(request, wanted).stream().allMatch(this::allows)) {
        return new Acting(completed(mode.completed(wanted)), mode.verb());
      }
    }
    return new Acting(unconstrained(request.user(), wanted), "");
  }

  private User unconstrained(User caller, User wanted) {
    for (Attributes right : new ImpersonationRights(caller, "impersonate", "").user(wanted)) {
      if (!allows(right)) {
        throw Failures.forbidden(
            right.group(), right.combinedResource(), right.name(), right.refusal());
      }
    }
    return completed(wanted);
  }

  /** Adds the groups that the user implicitly belongs to. */
  private static User completed(User wanted) {
    List<String> groups =
        ImpersonationRights.Account.of(wanted)
            .filter(_ -> wanted.groups().isEmpty())
            .map(one ->
                List.of("system:serviceaccounts", "system:serviceaccounts:" + one.namespace()))
            .orElse(wanted.groups());
    return new User(wanted.name(), wanted.uid(), groups, wanted.extra()).authenticated();
  }

  private static Optional<User> wanted(Headers headers) {
    String name = headers.first("impersonate-user").orElse("");
    List<String> groups = headers.all("impersonate-group");
    String uid = headers.first("impersonate-uid").orElse("");
    Map<String, List<String>> extra = extra(headers);
    if (!name.isEmpty()) {
      return Optional.of(new User(name, uid, groups, extra));
    }
    if (!groups.isEmpty() || !uid.isEmpty() || !extra.isEmpty()) {
      throw Failures.badRequest("requested " + groups + " without impersonating a user name");
    }
    return Optional.empty();
  }

  private static Map<String, List<String>> extra(Headers headers) {
    Map<String, List<String>> extra = new TreeMap<>();
    headers.forEach((header, value) -> {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith(EXTRA)) {
        String key = URLDecoder.decode(lower.substring(EXTRA.length()), StandardCharsets.UTF_8);
        extra.computeIfAbsent(key, k -> new ArrayList<>()).add(value);
      }
    });
    return extra;
  }

  private boolean allows(Attributes right) {
    return authorizer.decide(right) instanceof Decision.Allow;
  }
}
