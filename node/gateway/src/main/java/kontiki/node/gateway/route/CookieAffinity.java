package kontiki.node.gateway.route;

import java.net.InetSocketAddress;
import java.util.Optional;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Cookie affinity. The cookie is a digest of the pod's address, so it works on every gateway.
 *
 * @param attributes what follows the value in {@code Set-Cookie}, such as {@code ; Path=/}
 * @param alwaysSecure whether the cookie is marked {@code Secure} on plain HTTP too
 */
public record CookieAffinity(String cookieName, String attributes, boolean alwaysSecure) {
  private static final int ID_LENGTH = 32;

  /** Returns the pod that the request's cookie identifies, if the backend still has it. */
  public Optional<InetSocketAddress> pod(RoutingRequestAttributes request, RouteBackend backend) {
    return request
        .cookie(cookieName)
        .flatMap(id -> backend.endpoints().stream().filter(pod -> id(pod).equals(id)).findFirst());
  }

  /** Returns the header that pins a client to a pod. */
  public HttpModifiers.HeaderChange setCookie(
      RoutingRequestAttributes request, InetSocketAddress pod) {
    String secure = alwaysSecure || request.peer().https() ? "; Secure" : "";
    return HttpModifiers.HeaderChange.add(
        "set-cookie", cookieName + "=" + id(pod) + attributes + secure + "; HttpOnly");
  }

  private static String id(InetSocketAddress pod) {
    return Sha256.hex(pod.toString()).substring(0, ID_LENGTH);
  }
}
