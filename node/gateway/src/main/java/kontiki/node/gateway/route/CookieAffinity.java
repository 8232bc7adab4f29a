package kontiki.node.gateway.route;

import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Cookie affinity. The cookie lists digests of pod addresses, the latest first, so it works on
 * every gateway, and Services that share a cookie each keep their pod.
 *
 * @param attributes what follows the value in {@code Set-Cookie}, such as {@code ; Path=/}
 * @param alwaysSecure whether the cookie is marked {@code Secure} on plain HTTP too
 */
public record CookieAffinity(String cookieName, String attributes, boolean alwaysSecure) {
  private static final int ID_LENGTH = 32;
  private static final int MAX_PODS = 16;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{" + ID_LENGTH + "}");

  /** Returns the latest pod of the request's cookie that the backend still has. */
  public Optional<InetSocketAddress> pod(RoutingRequestAttributes request, RouteBackend backend) {
    List<String> ids = ids(request);
    Optional<InetSocketAddress> latest = Optional.empty();
    for (InetSocketAddress pod : backend.endpoints()) {
      if (ids.isEmpty()) {
        break;
      }
      int index = ids.indexOf(id(pod));
      if (index >= 0) {
        latest = Optional.of(pod);
        ids = ids.subList(0, index);
      }
    }
    return latest;
  }

  private List<String> ids(RoutingRequestAttributes request) {
    return Arrays.stream(request.cookie(cookieName).orElse("").split("\\.", MAX_PODS + 1))
        .filter(ID.asMatchPredicate())
        .toList();
  }

  /** Returns the header that pins a client to a pod. */
  public HttpModifiers.HeaderChange setCookie(
      RoutingRequestAttributes request, InetSocketAddress pod) {
    String secure = alwaysSecure || request.peer().https() ? "; Secure" : "";
    String ids =
        Stream.concat(Stream.of(id(pod)), ids(request).stream())
            .distinct()
            .limit(MAX_PODS)
            .collect(Collectors.joining("."));
    return HttpModifiers.HeaderChange.add(
        "set-cookie", cookieName + "=" + ids + attributes + secure + "; HttpOnly");
  }

  private static String id(InetSocketAddress pod) {
    return Sha256.hex(pod.toString()).substring(0, ID_LENGTH);
  }
}
