package kontiki.kvstore.server.parity;

/**
 * A response that intentionally differs from etcd's.
 *
 * @param row the checklist row
 * @param question a prefix of the request
 * @param etcd part of the response from Debian's etcd
 * @param here part of the response from this store
 * @param reason the explanation for the documentation
 */
record Difference(int row, String question, String etcd, String here, String reason) {
  boolean explains(int number, Talk.Line theirs, Talk.Line ours) {
    return number == row
        && ours.question().startsWith(question)
        && theirs.answer().contains(etcd)
        && ours.answer().contains(here);
  }

  String markdown() {
    return "| %d | %s | %s | %s | %s |"
        .formatted(
            row, question.isEmpty() ? "any" : quoted(question), quoted(etcd), quoted(here), reason);
  }

  private static String quoted(String answer) {
    return answer.isEmpty() ? "" : "`" + answer.replace("\n", " ") + "`";
  }
}
