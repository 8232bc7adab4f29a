package kontiki.kvstore.server.parity;

/**
 * A response that intentionally differs from etcd's.
 *
 * @param row the checklist row
 * @param request a prefix of the request
 * @param etcd part of the response from Debian's etcd
 * @param kontiki part of the response from this store
 * @param reason the explanation for the documentation
 */
record KnownDifference(int row, String request, String etcd, String kontiki, String reason) {
  boolean explains(int number, ScriptSession.Exchange theirs, ScriptSession.Exchange ours) {
    return number == row
        && ours.request().startsWith(request)
        && theirs.response().contains(etcd)
        && ours.response().contains(kontiki);
  }

  String markdown() {
    return "| %d | %s | %s | %s | %s |"
        .formatted(
            row,
            request.isEmpty() ? "any" : quoted(request),
            quoted(etcd),
            quoted(kontiki),
            reason);
  }

  private static String quoted(String response) {
    return response.isEmpty() ? "" : "`" + response.replace("\n", " ") + "`";
  }
}
