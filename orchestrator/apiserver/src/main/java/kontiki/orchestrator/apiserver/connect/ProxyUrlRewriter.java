package kontiki.orchestrator.apiserver.connect;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * Rewrites a backend's links to itself so that they go through the proxy. Immutable.
 *
 * @param prefix the proxy's path
 * @param externalHost the host and port that the client requested
 * @param backendHost the backend's host and port
 */
record ProxyUrlRewriter(String prefix, String externalHost, String backendHost) {
  /**
   * Returns whether a client that follows a redirect stays within the proxy. Returns false if
   * clients could interpret the location differently.
   *
   * @param from the raw path that the client requested
   * @param location as returned by {@link #rewrite}
   */
  boolean staysWithinProxy(String from, String location) {
    String withoutQuery = location.split("[?#]", 2)[0];
    if (withoutQuery.isEmpty()) {
      return true;
    }
    URI target;
    try {
      target = new URI("https://" + externalHost + from).resolve(new URI(withoutQuery)).normalize();
    } catch (URISyntaxException e) {
      return false;
    }
    String path = target.getPath() + "/";
    return "https".equals(target.getScheme())
        && externalHost.equals(target.getRawAuthority())
        && !withoutQuery.startsWith("///")
        && path.startsWith(prefix + "/")
        && !path.contains("/../");
  }

  /** Rewrites a link to go through the proxy. Links to other hosts are unchanged. */
  String rewrite(String link) {
    URI target;
    try {
      target = new URI(link.strip());
    } catch (URISyntaxException e) {
      return link;
    }
    String host = target.getRawAuthority();
    String path = target.getRawPath();
    boolean isExternal = host != null && !host.equals(backendHost) && !host.equals(externalHost);
    if (isExternal || path == null || !path.startsWith("/")) {
      return link;
    }
    StringBuilder text = new StringBuilder();
    if (externalHost.equals(host)) {
      text.append(target.getScheme() == null ? "" : target.getScheme() + ":");
      text.append("//").append(host);
    }
    text.append(path.startsWith(prefix) ? "" : prefix).append(path);
    text.append(target.getRawQuery() == null ? "" : "?" + target.getRawQuery());
    return text.append(target.getRawFragment() == null ? "" : "#" + target.getRawFragment())
        .toString();
  }
}
