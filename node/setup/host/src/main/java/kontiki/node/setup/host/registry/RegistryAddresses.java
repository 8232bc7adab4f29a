package kontiki.node.setup.host.registry;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates and normalizes the addresses of registries, mirrors and proxies. An invalid address
 * causes an {@link IllegalArgumentException} whose message never contains a password.
 */
public final class RegistryAddresses {
  /** Docker Hub's host in image names. */
  public static final String DOCKER_HUB = "docker.io";

  /** The host that serves Docker Hub's images. */
  static final String DOCKER_HUB_SERVER = "registry-1.docker.io";

  private static final int MAX_LENGTH = 2048;
  private static final int MAX_PORT = 65_535;
  private static final Pattern URL =
      Pattern.compile(
          "(?:(?<scheme>[a-zA-Z][a-zA-Z0-9]*)://)?(?<user>[!-~&&[^/]]*@)?"
              + "(?<host>(?<name>[a-zA-Z0-9][a-zA-Z0-9._-]{0,240}|\\[[0-9a-fA-F:.]{2,45}])"
              + "(?::(?<port>[0-9]{1,5}))?)(?<path>/[a-zA-Z0-9._~/-]*)?");

  private RegistryAddresses() {}

  /** Returns {@code HOST} or {@code HOST:PORT} in lower case, given that or a registry URL. */
  public static String host(String text) {
    Matcher url = match(text, "registry.example.com:5000");
    String path = path(url);
    if (url.group("user") != null || !path.matches("(/v[12])?") || !isHttp(url, true)) {
      throw invalid(text, "registry.example.com:5000, without a path, CIDR or user");
    }
    String host = url.group("host").toLowerCase(Locale.ROOT);
    return List.of("index.docker.io", DOCKER_HUB_SERVER).contains(host) ? DOCKER_HUB : host;
  }

  /** Returns the normalized URL of a mirror, without a trailing slash. */
  public static String mirror(String text) {
    Matcher url = match(text, "https://mirror.example.com");
    if (url.group("user") != null) {
      throw new IllegalArgumentException(
          "a mirror's URL must not contain credentials: use --registry-credentials");
    }
    if (!isHttp(url, false)) {
      throw invalid(text, "https://mirror.example.com or http://mirror.example.com:5000");
    }
    return (url.group("scheme") + "://" + url.group("host")).toLowerCase(Locale.ROOT) + path(url);
  }

  /** Returns the normalized URL of a proxy, which may contain a user and a password. */
  static String proxy(String text) {
    Matcher url = match(text, "http://proxy.example.com:3128");
    String scheme = url.group("scheme");
    if (!isHttp(url, true) && !scheme.matches("socks5h?")) {
      throw invalid(text, "http://proxy.example.com:3128");
    }
    return scheme == null ? "http://" + text : text;
  }

  /** Returns the host and port of a valid URL. */
  public static String hostOf(String url) {
    return match(url, "a URL").group("host").toLowerCase(Locale.ROOT);
  }

  /** Returns whether a valid host or URL is on the loopback interface. */
  public static boolean isLoopback(String url) {
    return hostOf(url)
        .matches("((.*\\.)?localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[[0:]+1?])(:[0-9]+)?");
  }

  /** Masks the user and password of a URL, and replaces control characters. */
  public static String printable(String text) {
    return text.replaceFirst("(?s)^([a-zA-Z0-9]+://)?.*@", "$1***@").replaceAll("\\p{C}", "?");
  }

  private static boolean isHttp(Matcher url, boolean ifAbsent) {
    String scheme = url.group("scheme");
    return scheme == null ? ifAbsent : scheme.matches("(?i)https?");
  }

  private static String path(Matcher url) {
    String path = url.group("path");
    return path == null ? "" : path.replaceFirst("/+$", "");
  }

  private static Matcher match(String text, String example) {
    Matcher url = URL.matcher(text);
    if (text.length() > MAX_LENGTH || !url.matches()) {
      throw invalid(text, example);
    }
    String port = url.group("port");
    if (port != null && (Integer.parseInt(port) == 0 || Integer.parseInt(port) > MAX_PORT)) {
      throw invalid(text, "a port from 1 to " + MAX_PORT);
    }
    return url;
  }

  private static IllegalArgumentException invalid(String text, String example) {
    return new IllegalArgumentException(
        "'" + printable(text) + "' is not a valid address: expected something like " + example);
  }
}
