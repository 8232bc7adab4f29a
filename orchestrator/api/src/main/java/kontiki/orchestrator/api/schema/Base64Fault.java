package kontiki.orchestrator.api.schema;

/** Finds the offset of the error in invalid base64, as Go's decoder reports it. Pure. */
final class Base64Fault {
  private static final String DIGITS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

  private Base64Fault() {}

  /** Returns the zero-based offset of the error. The text must be known to be invalid. */
  static int place(String text) {
    int digits = 0;
    int at = afterBreaks(text, 0);
    while (at < text.length() && DIGITS.indexOf(text.charAt(at)) >= 0) {
      digits++;
      at = afterBreaks(text, at + 1);
    }
    int begun = digits % 4;
    if (at == text.length()) {
      return at - begun;
    }
    if (text.charAt(at) != '=' || begun < 2) {
      return at;
    }
    int next = afterBreaks(text, at + 1);
    if (begun == 3 || next == text.length()) {
      return next;
    }
    return text.charAt(next) == '=' ? afterBreaks(text, next + 1) : next - 1;
  }

  private static int afterBreaks(String text, int from) {
    int at = from;
    while (at < text.length() && (text.charAt(at) == '\n' || text.charAt(at) == '\r')) {
      at++;
    }
    return at;
  }
}
