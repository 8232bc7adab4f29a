package kontiki.orchestrator.api.internal;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An absolute URL or an absolute path, as Go's {@code url.ParseRequestURI} accepts them. Unlike
 * {@link java.net.URI}, it allows spaces and other unescaped characters in the path and query.
 *
 * @param host the host and port
 * @param rawQuery the text between {@code ?} and {@code #}
 */
public record GoUrl(String scheme, String host, String escapedPath, String rawQuery) {
  private static final Pattern PARTS =
      Pattern.compile(
          "(?:([A-Za-z][A-Za-z0-9+.-]*+):)?([^?#]*+)(?:\\?([^#]*+))?(?:#.*)?", Pattern.DOTALL);
  private static final Pattern AUTHORITY =
      Pattern.compile(
          "(?:[\\w.:~!$&'()*+,;=%@-]*@)?(\\[[^"
              + " \\]]*+](?::\\d*+)?|[\\w.~!$&'()*+,;=<>\"%\\x{80}-\\x{10FFFF}-]*+(?::\\d*+)?)");
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?![0-9A-Fa-f]{2})");
  private static final Pattern ESCAPED_PATH = Pattern.compile("[\\w.~!$&'()*+,;=:@/%\\[\\]-]*+");
  private static final String UNESCAPED_PUNCTUATION = "-_.~$&+,/:;=@";

  /** Parses a URL, or throws IllegalArgumentException with the reason. */
  public static GoUrl parse(String text) {
    Matcher parts = PARTS.matcher(text);
    if (!parts.matches() || text.chars().anyMatch(c -> c < ' ' || c == 0x7f)) {
      throw new IllegalArgumentException("net/url: invalid control character in URL");
    }
    String scheme = parts.group(1) == null ? "" : parts.group(1).toLowerCase(Locale.ROOT);
    String path = parts.group(2);
    String query = parts.group(3) == null ? "" : parts.group(3);
    if (!path.startsWith("/") && !text.equals("*")) {
      if (scheme.isEmpty()) {
        throw new IllegalArgumentException(
            text.isEmpty() ? "empty url" : "invalid URI for request");
      }
      return new GoUrl(scheme, "", "", query);
    }
    if (BAD_ESCAPE.matcher(path).find()) {
      throw new IllegalArgumentException("invalid URL escape");
    }
    if (scheme.isEmpty() || !path.startsWith("//")) {
      return new GoUrl(scheme, "", escape(path), query);
    }
    int end = (path + "/").indexOf('/', 2);
    Matcher authority = AUTHORITY.matcher(path.substring(2, end));
    if (!authority.matches()) {
      throw new IllegalArgumentException("invalid host or port");
    }
    return new GoUrl(scheme, authority.group(1), escape(path.substring(end)), query);
  }

  public static boolean isValid(String text) {
    try {
      parse(text);
      return true;
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Returns a path unchanged if it is escaped, and otherwise decodes it and escapes all of it. */
  private static String escape(String path) {
    if (ESCAPED_PATH.matcher(path).matches()) {
      return path;
    }
    StringBuilder escaped = new StringBuilder();
    for (byte each : unescape(path)) {
      if (each > 0
          && (Character.isLetterOrDigit(each) || UNESCAPED_PUNCTUATION.indexOf(each) >= 0)) {
        escaped.append((char) each);
      } else {
        escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
      }
    }
    return escaped.toString();
  }

  private static byte[] unescape(String path) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    String[] pieces = path.split("%", -1);
    bytes.writeBytes(pieces[0].getBytes(StandardCharsets.UTF_8));
    for (int i = 1; i < pieces.length; i++) {
      bytes.write(HexFormat.fromHexDigits(pieces[i], 0, 2));
      bytes.writeBytes(pieces[i].substring(2).getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }

  /** Returns the port, or an empty string if there is none. */
  public String port() {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? host.substring(colon + 1) : "";
  }

  /** Returns the host without its port, and without the brackets of an IPv6 address. */
  public String hostname() {
    int colon = host.lastIndexOf(':');
    String name = colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    return name.startsWith("[") ? name.substring(1, name.length() - 1) : name;
  }
}
