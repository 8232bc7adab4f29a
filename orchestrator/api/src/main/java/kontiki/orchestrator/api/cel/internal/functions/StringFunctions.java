package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.ANY;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.BOOL;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.INT;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import com.google.re2j.Matcher;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.types.MapType;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelValueFormatter;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/** The CEL string functions that Kubernetes adds: regexes, URLs and {@code format()}. */
final class StringFunctions {
  private static final CelValueType STRINGS = CelValueType.listOf(STRING);
  private static final CelValueType URL = CelValueType.opaque("kubernetes.URL", URI.class);

  private StringFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    functions
        .member("find", STRING, args -> find((String) args[0], (String) args[1]), STRING, STRING)
        .member("findAll", STRINGS, args -> findAll(args, Long.MAX_VALUE), STRING, STRING)
        .member("findAll", STRINGS, args -> findAll(args, (Long) args[2]), STRING, STRING, INT)
        .member(
            "format",
            STRING,
            args -> CelValueFormatter.format((String) args[0], (List<?>) args[1]),
            STRING,
            CelValueType.listOf(ANY))
        .global("jsonpatch.escapeKey", STRING, args -> escapeKey((String) args[0]), STRING)
        .global("url", URL, args -> url((String) args[0]), STRING)
        .global("isURL", BOOL, args -> isUrl((String) args[0]), STRING)
        .member("getScheme", STRING, args -> orEmpty(((URI) args[0]).getScheme()), URL)
        .member("getHost", STRING, args -> host((URI) args[0]), URL)
        .member("getHostname", STRING, args -> hostname((URI) args[0]), URL)
        .member("getPort", STRING, args -> port((URI) args[0]), URL)
        .member("getEscapedPath", STRING, args -> orEmpty(((URI) args[0]).getRawPath()), URL)
        .member(
            "getQuery",
            new CelValueType(MapType.create(STRING.type(), STRINGS.type()), Map.class),
            args -> query((URI) args[0]),
            URL);
  }

  private static Matcher matcher(String text, String expression) {
    try {
      return RegularExpressions.compile(expression).matcher(text);
    } catch (PatternSyntaxException malformed) {
      throw new EvaluationException("Illegal regex: " + malformed.getMessage());
    }
  }

  private static String find(String text, String expression) {
    Matcher matcher = matcher(text, expression);
    return matcher.find() ? matcher.group() : "";
  }

  private static List<Object> findAll(Object[] args, long limit) {
    Matcher matcher = matcher((String) args[0], (String) args[1]);
    List<Object> found = new CelValues.MutableList();
    long maxMatches = limit < 0 ? Long.MAX_VALUE : limit;
    while (found.size() < maxMatches && matcher.find()) {
      found.add(matcher.group());
    }
    return found;
  }

  private static String escapeKey(String key) {
    return key.replace("~", "~0").replace("/", "~1");
  }

  static boolean isUrl(String text) {
    try {
      url(text);
      return true;
    } catch (EvaluationException malformed) {
      return false;
    }
  }

  /** Parses an absolute URL or an absolute path. */
  private static URI url(String text) {
    String problem = "invalid URI for request";
    try {
      URI url = new URI(text);
      if (url.getScheme() != null && !url.isOpaque() || text.startsWith("/")) {
        return url;
      }
    } catch (URISyntaxException malformed) {
      problem = malformed.getReason();
    }
    throw new EvaluationException(
        "URL parse error during conversion from string: parse \"" + text + "\": " + problem);
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  private static String host(URI url) {
    String authority = orEmpty(url.getRawAuthority());
    return authority.substring(authority.indexOf('@') + 1);
  }

  private static String port(URI url) {
    return host(url).replaceFirst("^(\\[.*]|[^:]*):?", "");
  }

  private static String hostname(URI url) {
    String host = host(url);
    String port = port(url);
    String name = port.isEmpty() ? host : host.substring(0, host.length() - port.length() - 1);
    return name.startsWith("[") ? name.substring(1, name.length() - 1) : name;
  }

  private static Object query(URI url) {
    CelValues.MutableMap query = new CelValues.MutableMap();
    for (String part : orEmpty(url.getRawQuery()).split("&")) {
      if (!part.isEmpty()) {
        int equals = part.indexOf('=');
        String key = decoded(equals < 0 ? part : part.substring(0, equals));
        Object values = query.computeIfAbsent(key, name -> new CelValues.MutableList());
        if (values instanceof CelValues.MutableList list) {
          list.add(equals < 0 ? "" : decoded(part.substring(equals + 1)));
        }
      }
    }
    return query;
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      return text;
    }
  }
}
