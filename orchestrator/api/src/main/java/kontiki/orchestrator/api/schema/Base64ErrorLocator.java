package kontiki.orchestrator.api.schema;

/** Finds the offset of the error in invalid base64, as Go's decoder reports it. Pure. */
final class Base64ErrorLocator {
  private static final String ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

  private Base64ErrorLocator() {}

  /** Returns the zero-based offset of the error. The text must be known to be invalid. */
  static int errorOffset(String text) {
    int digits = 0;
    int position = skipLineBreaks(text, 0);
    while (position < text.length() && ALPHABET.indexOf(text.charAt(position)) >= 0) {
      digits++;
      position = skipLineBreaks(text, position + 1);
    }
    int partialGroup = digits % 4;
    if (position == text.length()) {
      return position - partialGroup;
    }
    if (text.charAt(position) != '=' || partialGroup < 2) {
      return position;
    }
    int next = skipLineBreaks(text, position + 1);
    if (partialGroup == 3 || next == text.length()) {
      return next;
    }
    return text.charAt(next) == '=' ? skipLineBreaks(text, next + 1) : next - 1;
  }

  private static int skipLineBreaks(String text, int from) {
    int position = from;
    while (position < text.length()
        && (text.charAt(position) == '\n' || text.charAt(position) == '\r')) {
      position++;
    }
    return position;
  }
}
