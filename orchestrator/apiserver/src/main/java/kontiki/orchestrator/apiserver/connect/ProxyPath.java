package kontiki.orchestrator.apiserver.connect;

/**
 * The decoded path of a proxy request.
 *
 * @param prefix the path up to and including {@code proxy}, without a trailing slash
 * @param backendPath the path on the backend: empty, or starting with a slash
 */
record ProxyPath(String prefix, String backendPath) {
  /**
   * @param segments the number of segments in the prefix
   */
  static ProxyPath of(String path, int segments) {
    int at = 0;
    for (int segment = 0; segment < segments; segment++) {
      while (at < path.length() && path.charAt(at) == '/') {
        at++;
      }
      int slash = path.indexOf('/', at);
      at = slash < 0 ? path.length() : slash;
    }
    return new ProxyPath(path.substring(0, at), path.substring(at));
  }
}
