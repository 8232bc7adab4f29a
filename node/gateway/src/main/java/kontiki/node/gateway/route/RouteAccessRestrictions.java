package kontiki.node.gateway.route;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.password.HtpasswdHash;
import kontiki.orchestrator.api.value.Cidr;

/**
 * The access restrictions of a route. A request must pass every check.
 *
 * @param allowed empty to allow all addresses
 */
public record RouteAccessRestrictions(
    List<Cidr> allowed,
    List<Cidr> denied,
    Optional<BasicAuth> basic,
    Optional<ExternalAuth> external) {

  public static final RouteAccessRestrictions OPEN =
      new RouteAccessRestrictions(List.of(), List.of(), Optional.empty(), Optional.empty());

  /**
   * HTTP basic authentication.
   *
   * @param realm valid inside a quoted header value
   * @param users by name, as a byte string
   */
  public record BasicAuth(String realm, Map<String, HtpasswdHash> users) {}

  /**
   * An external server that authenticates each request.
   *
   * @param responseHeaders the headers to copy from its response to the request
   * @param signIn where a client is redirected after a 401
   * @param requestHeaders the changes to the headers that it gets
   */
  public record ExternalAuth(
      Server server,
      String method,
      List<String> responseHeaders,
      Optional<UrlTemplate> signIn,
      List<HeaderTemplate> requestHeaders,
      Dialect dialect) {
    /** Which headers the server gets, and when its cookies reach the client. */
    public enum Dialect {
      /** It gets the same forwarding headers as a backend, and its cookies are always sent. */
      DEFAULT,
      /** The gateway adds only X-Forwarded-For, and sends the cookies only without an error. */
      NGINX,
      /** Like {@link #NGINX}, but the cookies are always sent. */
      NGINX_ALWAYS_SET_COOKIE
    }
  }

  /** Where the requests for external authentication go. */
  public sealed interface Server {
    /** The path and query. */
    UrlTemplate target();

    /** A Service, or a server outside of the cluster. */
    record Fixed(RouteBackend backend, String authority, UrlTemplate target) implements Server {}

    /** A route of the gateway on the requested host. */
    record SameHost(UrlTemplate target) implements Server {}
  }

  boolean allows(InetAddress client) {
    return (allowed.isEmpty() || CidrLists.anyContains(allowed, client))
        && (denied.isEmpty() || !CidrLists.anyContains(denied, client));
  }

  boolean needsAuthentication() {
    return basic.isPresent() || external.isPresent();
  }
}
