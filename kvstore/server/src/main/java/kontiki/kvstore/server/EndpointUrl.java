package kontiki.kvstore.server;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A client or peer URL: {@code https://host:port}, {@code http://host:port} without TLS, or {@code
 * unixs://file} or {@code unix://file} for a Unix socket.
 *
 * @param host the host, or the file name of a Unix socket
 * @param port for a listener, 0 picks a free port
 */
public record EndpointUrl(String scheme, String host, int port) {
  private static final Set<String> UNIX_SCHEMES = Set.of("unix", "unixs");

  /** {@link URI} finds no host in a name with an underscore, which etcd accepts. */
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(?:.*@)?([\\w.-]+|\\[.+]):(\\d{1,5})");

  private static final int MAX_PORT = 65_535;

  /** Parses a URL; throws EtcdMemberStartException naming the flag if it is invalid. */
  public static EndpointUrl parse(String flag, String url) {
    try {
      return parse(url);
    } catch (IllegalArgumentException e) {
      throw new EtcdMemberStartException(flag + ": \"" + url + "\" " + e.getMessage(), e);
    }
  }

  /** Parses a URL; throws IllegalArgumentException if it is invalid. */
  public static EndpointUrl parse(String url) {
    URI uri;
    try {
      uri = new URI(url.strip());
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("is not a URL: " + e.getReason(), e);
    }
    String scheme = String.valueOf(uri.getScheme());
    if (UNIX_SCHEMES.contains(scheme)) {
      return new EndpointUrl(scheme, uri.getSchemeSpecificPart().replaceFirst("^//", ""), 0);
    }
    if (!scheme.equals("https") && !scheme.equals("http")) {
      throw new IllegalArgumentException("must begin with https://, http://, unixs:// or unix://");
    }
    Matcher authority = HOST_AND_PORT.matcher(String.valueOf(uri.getAuthority()));
    if (!authority.matches() || Integer.parseInt(authority.group(2)) > MAX_PORT) {
      throw new IllegalArgumentException("needs a host and a port");
    }
    return new EndpointUrl(scheme, authority.group(1), Integer.parseInt(authority.group(2)));
  }

  /** Parses comma-separated URLs. */
  static List<EndpointUrl> parseAll(String flag, String urls) {
    return Stream.of(urls.split(",")).map(url -> parse(flag, url)).toList();
  }

  boolean isEncrypted() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  public boolean isUnixSocket() {
    return UNIX_SCHEMES.contains(scheme);
  }

  /** Returns whether the address is reachable only from this host. */
  boolean isLocal() {
    return socketAddress() instanceof InetSocketAddress inet
        ? inet.getAddress() != null && inet.getAddress().isLoopbackAddress()
        : true;
  }

  /** Returns whether both URLs have the same scheme and address. May resolve host names. */
  public boolean hasSameAddressAs(EndpointUrl other) {
    if (!scheme.equals(other.scheme) || port != other.port) {
      return false;
    }
    return host.equalsIgnoreCase(other.host) || socketAddress().equals(other.socketAddress());
  }

  SocketAddress socketAddress() {
    return isUnixSocket() ? UnixDomainSocketAddress.of(host) : new InetSocketAddress(host, port);
  }
}
