package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.ANY;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.BOOL;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.INT;
import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import com.google.re2j.Matcher;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.types.MapType;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.cel.EvaluationException;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelValueFormatter;
import kontiki.orchestrator.api.cel.internal.runtime.CelValues;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;
import kontiki.orchestrator.api.internal.GoUrl;
import kontiki.orchestrator.api.value.RegularExpressions;

/** The CEL string functions that Kubernetes adds: regexes, URLs and {@code format()}. */
final class StringFunctions {
  private static final CelValueType STRINGS = CelValueType.listOf(STRING);
  private static final CelValueType URL = CelValueType.opaque("kubernetes.URL", GoUrl.class);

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
        .implement("indexOf", args -> indexOf(args, String::indexOf), STRING, STRING, INT)
        .implement("lastIndexOf", args -> indexOf(args, String::lastIndexOf), STRING, STRING, INT)
        .global("jsonpatch.escapeKey", STRING, args -> escapeKey((String) args[0]), STRING)
        .global("url", URL, args -> url((String) args[0]), STRING)
        .global("isURL", BOOL, args -> GoUrl.isValid((String) args[0]), STRING)
        .member("getScheme", STRING, args -> ((GoUrl) args[0]).scheme(), URL)
        .member("getHost", STRING, args -> ((GoUrl) args[0]).host(), URL)
        .member("getHostname", STRING, args -> ((GoUrl) args[0]).hostname(), URL)
        .member("getPort", STRING, args -> ((GoUrl) args[0]).port(), URL)
        .member("getEscapedPath", STRING, args -> ((GoUrl) args[0]).escapedPath(), URL)
        .member(
            "getQuery",
            new CelValueType(MapType.create(STRING.type(), STRINGS.type()), Map.class),
            args -> query((GoUrl) args[0]),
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

  private interface Search {
    int from(String text, String part, int offset);
  }

  /** Searches from an offset in code points. Unlike in cel-java, it may be past the end. */
  private static long indexOf(Object[] args, Search search) {
    String text = (String) args[0];
    String part = (String) args[1];
    long offset = (Long) args[2];
    if (part.isEmpty()) {
      return offset;
    }
    if (offset < 0) {
      throw new EvaluationException("index out of range: " + offset);
    }
    int found =
        offset >= text.codePointCount(0, text.length())
            ? -1
            : search.from(text, part, text.offsetByCodePoints(0, (int) offset));
    return found < 0 ? -1 : text.codePointCount(0, found);
  }

  private static String escapeKey(String key) {
    return key.replace("~", "~0").replace("/", "~1");
  }

  private static GoUrl url(String text) {
    try {
      return GoUrl.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw new EvaluationException(
          "URL parse error during conversion from string: parse \""
              + text
              + "\": "
              + malformed.getMessage());
    }
  }

  private static Object query(GoUrl url) {
    CelValues.MutableMap query = new CelValues.MutableMap();
    for (String part : url.rawQuery().split("&")) {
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
