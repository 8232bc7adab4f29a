package kontiki.orchestrator.apiserver.connect;

/**
 * The decoded path of a proxy request.
 *
 * @param prefix the path up to and including {@code proxy}, without a trailing slash
 * @param rest the path on the backend: empty, or starting with a slash
 */
record ProxyPath(String prefix, String rest) {
  /**
   * @param parts the number of segments in the prefix
   */
  static ProxyPath of(String path, int parts) {
    int at = 0;
    for (int part = 0; part < parts; part++) {
      while (at < path.length() && path.charAt(at) == '/') {
        at++;
      }
      int slash = path.indexOf('/', at);
      at = slash < 0 ? path.length() : slash;
    }
    return new ProxyPath(path.substring(0, at), path.substring(at));
  }
}
