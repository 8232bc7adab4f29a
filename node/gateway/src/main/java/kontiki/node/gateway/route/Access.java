package kontiki.node.gateway.route;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.gateway.password.PasswordHash;

/**
 * The access restrictions of a route. A request must pass every check.
 *
 * @param allowed empty to allow all addresses
 */
public record Access(
    List<AddressRange> allowed,
    List<AddressRange> denied,
    Optional<BasicAuth> basic,
    Optional<ExternalAuth> external) {

  public static final Access OPEN =
      new Access(List.of(), List.of(), Optional.empty(), Optional.empty());

  /**
   * HTTP basic authentication.
   *
   * @param realm valid inside a quoted header value
   * @param users by name, as a byte string
   */
  public record BasicAuth(String realm, Map<String, PasswordHash> users) {}

  /**
   * An external server that authenticates each request.
   *
   * @param responseHeaders the headers to copy from its response to the request
   * @param signIn where a client is redirected after a 401
   * @param requestRedirect the value of {@code X-Auth-Request-Redirect}
   */
  public record ExternalAuth(
      Server server,
      String method,
      List<String> responseHeaders,
      Optional<Template> signIn,
      Template requestRedirect) {}

  /** Where the requests for external authentication go. */
  public sealed interface Server {
    /** The path and query. */
    Template target();

    /** A Service, or a server outside of the cluster. */
    record Fixed(Backend backend, String authority, Template target) implements Server {}

    /** A route of the gateway on the requested host. */
    record SameHost(Template target) implements Server {}
  }

  boolean allows(InetAddress client) {
    return (allowed.isEmpty() || AddressRange.anyContains(allowed, client))
        && (denied.isEmpty() || !AddressRange.anyContains(denied, client));
  }

  boolean needsAuthentication() {
    return basic.isPresent() || external.isPresent();
  }
}
