package kontiki.orchestrator.apiserver.authentication;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.pki.transport.Headers;

/**
 * Handles the Impersonate-User, -Group, -Uid and -Extra-* headers. Each value must be authorized,
 * either for this request ({@link ImpersonationMode}) or for all requests. Thread-safe.
 */
public final class Impersonator {
  private static final String EXTRA = "impersonate-extra-";

  private final Authorizer authorizer;

  public Impersonator(Authorizer authorizer) {
    this.authorizer = authorizer;
  }

  /**
   * The impersonated user.
   *
   * @param constraint the constrained impersonation verb that allowed this request; empty if
   *     unconstrained
   */
  public record Result(ApiUserInfo user, String constraint) {}

  /** Authorizes the requested impersonation. Returns empty without impersonation headers. */
  public Optional<Result> decide(AuthorizationAttributes request, Headers headers) {
    return requestedUser(headers).map(target -> impersonate(request, target));
  }

  private Result impersonate(AuthorizationAttributes request, ApiUserInfo target) {
    for (ImpersonationMode mode : ImpersonationMode.values()) {
      if (mode.appliesTo(request.user(), target)
          && mode.requiredPermissions(request, target).stream().allMatch(authorizer::allows)) {
        return new Result(withImplicitGroups(mode.withImplicitGroups(target)), mode.verb());
      }
    }
    return new Result(impersonateUnconstrained(request.user(), target), "");
  }

  private ApiUserInfo impersonateUnconstrained(ApiUserInfo caller, ApiUserInfo target) {
    for (AuthorizationAttributes permission :
        new ImpersonationPermissions(caller, "impersonate", "").user(target)) {
      if (!authorizer.allows(permission)) {
        throw ApiErrors.forbidden(
            permission.group(),
            permission.combinedResource(),
            permission.name(),
            permission.forbiddenMessage());
      }
    }
    return withImplicitGroups(target);
  }

  /** Adds the groups that the user implicitly belongs to. */
  private static ApiUserInfo withImplicitGroups(ApiUserInfo target) {
    List<String> groups =
        ImpersonationPermissions.ServiceAccountName.parse(target)
            .filter(_ -> target.groups().isEmpty())
            .map(one ->
                List.of("system:serviceaccounts", "system:serviceaccounts:" + one.namespace()))
            .orElse(target.groups());
    return new ApiUserInfo(target.name(), target.uid(), groups, target.extra()).authenticated();
  }

  private static Optional<ApiUserInfo> requestedUser(Headers headers) {
    String name = Headers.decodeText(headers.first("impersonate-user").orElse(""));
    List<String> groups =
        headers.all("impersonate-group").stream().map(Headers::decodeText).toList();
    String uid = Headers.decodeText(headers.first("impersonate-uid").orElse(""));
    Map<String, List<String>> extra = extra(headers);
    if (!name.isEmpty()) {
      return Optional.of(new ApiUserInfo(name, uid, groups, extra));
    }
    if (!groups.isEmpty() || !uid.isEmpty() || !extra.isEmpty()) {
      throw ApiErrors.badRequest("requested " + groups + " without impersonating a user name");
    }
    return Optional.empty();
  }

  private static Map<String, List<String>> extra(Headers headers) {
    Map<String, List<String>> extra = new TreeMap<>();
    headers.forEach((header, value) -> {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith(EXTRA)) {
        String key = URLDecoder.decode(lower.substring(EXTRA.length()), StandardCharsets.UTF_8);
        extra.computeIfAbsent(key, k -> new ArrayList<>()).add(Headers.decodeText(value));
      }
    });
    return extra;
  }
}
