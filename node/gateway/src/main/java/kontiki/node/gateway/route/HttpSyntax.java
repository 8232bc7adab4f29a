package kontiki.node.gateway.route;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;

/**
 * Checks text from API objects before it goes into an HTTP message (RFC 9110). Each check returns
 * its argument, or throws an {@link IllegalArgumentException} that does not repeat it.
 */
public final class HttpSyntax {
  /** Counts how often a request has passed through a gateway. */
  public static final String HOPS = "x-kontiki-hops";

  private HttpSyntax() {}

  /** Checks a header name, method or cookie name. */
  public static String token(String text) {
    if (!isToken(text)) {
      throw new IllegalArgumentException(
          "a header, method or cookie name must consist of letters, digits and !#$%&'*+-.^_`|~");
    }
    return text;
  }

  public static boolean isToken(String text) {
    return !text.isEmpty() && HttpHeaderValidationUtil.validateToken(text) < 0;
  }

  /** Returns whether a header determines where the body ends. */
  public static boolean isFramingHeader(String name) {
    return name.equalsIgnoreCase("content-length") || name.equalsIgnoreCase("transfer-encoding");
  }

  /** Returns whether routes are forbidden to change a header. */
  public static boolean isReservedHeader(String name) {
    return isFramingHeader(name) || name.replace('_', '-').equalsIgnoreCase(HOPS);
  }

  /** Checks a header value. */
  public static String headerValue(String text) {
    if (!text.equals(text.strip())
        || !text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c < 0x7f))) {
      throw new IllegalArgumentException(
          "a header value must be printable ASCII, and not begin or end with a space");
    }
    return text;
  }

  /** Checks a URL or a part of one, such as a host or a path. */
  public static String urlPart(String text) {
    if (!text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
      throw new IllegalArgumentException(
          "a URL, host or path must be printable ASCII without spaces; percent-encode the rest");
    }
    return text;
  }
}
