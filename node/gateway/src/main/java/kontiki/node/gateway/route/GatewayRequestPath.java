package kontiki.node.gateway.route;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The path of a request, in several forms because backends interpret paths differently.
 *
 * @param raw as it was sent, as a byte string
 * @param text decoded as UTF-8, except for encoded slashes
 * @param normalized as nginx matches it: a fully decoded byte string with merged slashes
 */
public record GatewayRequestPath(String raw, String text, String normalized) {
  private static final Pattern SLASHES = Pattern.compile("//+");
  private static final Pattern PARAMETERS = Pattern.compile(";[^/]*");
  private static final Pattern END = Pattern.compile("(?s)[#\\x00].*");
  private static final Pattern INVALID_ESCAPE = Pattern.compile("%(?:00|(?!\\p{XDigit}{2}))");

  static GatewayRequestPath of(String raw) {
    return new GatewayRequestPath(
        raw,
        PercentEncoding.toText(PercentEncoding.decode(raw, false)),
        mergeSlashes(PercentEncoding.decode(raw, true)));
  }

  private static String mergeSlashes(String path) {
    return path.contains("//") ? SLASHES.matcher(path).replaceAll("/") : path;
  }

  /**
   * Returns the ways in which a lenient backend may interpret this path. It may decode slashes,
   * merge them, treat backslashes as slashes, drop path parameters before or after decoding, and
   * truncate the path at a fragment or a NUL.
   */
  List<GatewayRequestPath> lenientVariants() {
    String slashes = normalized.replace('\\', '/');
    return Stream.of(
            normalized,
            slashes,
            withoutParameters(normalized),
            withoutParameters(slashes),
            PercentEncoding.decode(withoutParameters(raw), true).replace('\\', '/'))
        .distinct()
        .flatMap(path -> Stream.of(path, END.matcher(path).replaceFirst("")))
        .map(GatewayRequestPath::mergeSlashes)
        .distinct()
        .map(path -> new GatewayRequestPath(raw, PercentEncoding.toText(path), path))
        .toList();
  }

  private static String withoutParameters(String path) {
    return PARAMETERS.matcher(path).replaceAll("");
  }

  /** Returns whether a percent sign lacks its two hex digits, or encodes a NUL. */
  boolean hasInvalidEscape() {
    return raw.indexOf('%') >= 0 && INVALID_ESCAPE.matcher(raw).find();
  }

  /** Returns whether any variant has the segment {@code .} or {@code ..}. */
  boolean hasDotSegment() {
    return (normalized.startsWith(".") || normalized.contains("/.") || normalized.contains("\\."))
        && lenientVariants().stream()
            .flatMap(variant -> Arrays.stream(variant.normalized.split("/", -1)))
            .anyMatch(segment -> segment.equals(".") || segment.equals(".."));
  }
}
