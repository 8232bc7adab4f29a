package kontiki.pki.transport.internal.proxy;

import java.net.URI;
import java.util.Map;

/** Finds the port of a server's or a proxy's URL. Stateless. */
public final class UrlPort {
  private static final Map<String, Integer> DEFAULT_PORTS =
      Map.of("http", 80, "https", 443, "socks5", 1080);

  private UrlPort() {}

  /** Returns the URL's port, or else the default port of its scheme; 0 if there is neither. */
  public static int of(URI url) {
    return url.getPort() >= 0 ? url.getPort() : DEFAULT_PORTS.getOrDefault(url.getScheme(), 0);
  }

  /** Returns whether the URL's scheme is http, https or socks5. */
  static boolean hasKnownScheme(URI url) {
    return DEFAULT_PORTS.containsKey(String.valueOf(url.getScheme()));
  }
}
