package kontiki.orchestrator.api.cel.internal.schema;

import com.google.re2j.Pattern;
import java.util.Set;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/** Converts property names to CEL identifiers and back (apiserver, pkg/cel/escaping.go). */
public final class CelIdentifierEscaper {
  private static final Set<String> RESERVED =
      Set.of(
          "true",
          "false",
          "null",
          "in",
          "as",
          "break",
          "const",
          "continue",
          "else",
          "for",
          "function",
          "if",
          "import",
          "let",
          "loop",
          "package",
          "namespace",
          "return",
          "var",
          "void",
          "while");
  private static final Pattern NAME = RegularExpressions.compile("[a-zA-Z_./-][a-zA-Z0-9_./-]*");

  private CelIdentifierEscaper() {}

  /**
   * Returns whether a name is a CEL keyword. Such a field can be selected with or without escaping.
   */
  public static boolean isReserved(String name) {
    return RESERVED.contains(name);
  }

  /** Returns a property's identifier, or null if it cannot be escaped for access from CEL. */
  public static @Nullable String escape(String name) {
    if (!NAME.matches(name)) {
      return null;
    }
    if (RESERVED.contains(name)) {
      return "__" + name + "__";
    }
    return name.replace("__", "__underscores__")
        .replace(".", "__dot__")
        .replace("-", "__dash__")
        .replace("/", "__slash__");
  }

  /** Returns the property name for an escaped identifier. */
  public static String unescape(String identifier) {
    if (!identifier.contains("__")) {
      return identifier;
    }
    if (identifier.startsWith("__") && identifier.endsWith("__") && identifier.length() > 4) {
      String inner = identifier.substring(2, identifier.length() - 2);
      if (RESERVED.contains(inner)) {
        return inner;
      }
    }
    return identifier
        .replace("__dot__", ".")
        .replace("__dash__", "-")
        .replace("__slash__", "/")
        .replace("__underscores__", "__");
  }
}
