package kontiki.kvstore.server;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A URL given in a flag: {@code https://host:port}, {@code http://host:port} without TLS, or {@code
 * unixs://file} or {@code unix://file} for a Unix socket.
 *
 * @param host the host, or the file name of a Unix socket
 * @param port for a listener, 0 picks a free port
 */
record EndpointUrl(String scheme, String host, int port) {
  private static final Set<String> UNIX_SCHEMES = Set.of("unix", "unixs");

  /** Parses a URL; throws StartException naming the flag if it is invalid. */
  static EndpointUrl parse(String flag, String url) {
    URI uri;
    try {
      uri = new URI(url.strip());
    } catch (URISyntaxException e) {
      throw new EtcdMemberStartException(
          flag + ": \"" + url + "\" is not a URL: " + e.getReason(), e);
    }
    String scheme = String.valueOf(uri.getScheme());
    if (UNIX_SCHEMES.contains(scheme)) {
      String authority = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
      return new EndpointUrl(scheme, authority + uri.getPath(), 0);
    }
    if (!scheme.equals("https") && !scheme.equals("http")) {
      throw new EtcdMemberStartException(
          flag + ": \"" + url + "\" must begin with https://, http://, unixs:// or unix://");
    }
    if (uri.getHost() == null || uri.getPort() < 0) {
      throw new EtcdMemberStartException(flag + ": \"" + url + "\" needs a host and a port");
    }
    return new EndpointUrl(scheme, uri.getHost(), uri.getPort());
  }

  /** Parses comma-separated peer URLs, which other members must be able to reach. */
  static List<EndpointUrl> parsePeers(String flag, String urls) {
    List<EndpointUrl> all =
        Stream.of(urls.split(",")).map(url -> EndpointUrl.parsePeer(flag, url.strip())).toList();
    if (all.stream().map(EndpointUrl::isEncrypted).distinct().count() > 1) {
      throw new EtcdMemberStartException(
          flag + ": \"" + urls + "\": all must be https://, or all http://");
    }
    return all;
  }

  /** Parses a single peer URL. */
  static EndpointUrl parsePeer(String flag, String url) {
    EndpointUrl endpoint = parse(flag, url);
    if (UNIX_SCHEMES.contains(endpoint.scheme)) {
      throw new EtcdMemberStartException(
          flag + ": \"" + url + "\": a peer URL needs a host and a port");
    }
    return endpoint;
  }

  boolean isEncrypted() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  /** Returns whether the address is reachable only from this host. */
  boolean isLocal() {
    return socketAddress() instanceof InetSocketAddress inet
        ? inet.getAddress() != null && inet.getAddress().isLoopbackAddress()
        : true;
  }

  SocketAddress socketAddress() {
    return UNIX_SCHEMES.contains(scheme)
        ? UnixDomainSocketAddress.of(host)
        : new InetSocketAddress(host, port);
  }
}
