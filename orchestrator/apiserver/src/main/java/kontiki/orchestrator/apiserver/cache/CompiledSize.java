package kontiki.orchestrator.apiserver.cache;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.value.RegularExpressions;

/**
 * Estimates the memory of what the API server builds from a CRD, an admission policy or a webhook
 * configuration: schemas, OpenAPI documents, regular expressions and CEL programs. It scans the
 * canonical JSON, which is far cheaper than building them. The constants are the measured sizes of
 * the most expensive shapes.
 */
public final class CompiledSize {
  private static final String CRDS = WatchCacheUpdater.ROOT + "apiextensions.k8s.io/";
  private static final String ADMISSION = WatchCacheUpdater.ROOT + "admissionregistration.k8s.io/";

  /** The cache, discovery entries and OpenAPI operations of one version of a CRD. */
  private static final int VERSION_BYTES = 64 << 10;

  /** A schema's parsed form, its type for server-side apply, and its copy for OpenAPI. */
  private static final int SCHEMA_BYTES = 384;

  private static final int REGEX_BYTES = 1 << 10;
  private static final int REGEX_INSTRUCTION_BYTES = 88;
  private static final int CEL_BYTES = 1 << 10;
  private static final int CEL_CHARACTER_BYTES = 176;

  /** The CEL compiler that declares the variables of one policy. */
  private static final int POLICY_BYTES = 8 << 10;

  /** The parse tree of an expression, which exists only while it is compiled. */
  private static final int CEL_PARSER_CHARACTER_BYTES = 1 << 10;

  /** More than any heap allows for one object, and small enough for an int. */
  private static final long MAX_BYTES = 1 << 30;

  private final byte[] json;
  private long keptBytes;
  private long longestExpression;
  private boolean isManagedField;

  private CompiledSize(byte[] json) {
    this.json = json;
    for (int i = 0; i < json.length; i++) {
      if (json[i] == '"') {
        int end = endOfString(i);
        if (end + 2 < json.length && json[end + 1] == ':') {
          addField(new String(json, i + 1, end - i - 1, StandardCharsets.US_ASCII), end + 2);
        }
        i = end;
      } else if (json[i] == '{') {
        // Nearly every map in these objects is a schema, apart from those of managedFields.
        keptBytes += isManagedField ? 0 : SCHEMA_BYTES;
      }
    }
  }

  /** Returns whether anything is compiled from the object with this key or key prefix. */
  public static boolean appliesTo(String key) {
    return key.startsWith(CRDS) || key.startsWith(ADMISSION);
  }

  /** Returns the bytes that stay in use while the object exists. */
  static long of(String key, byte[] json) {
    return appliesTo(key) ? Math.min(new CompiledSize(json).keptBytes, MAX_BYTES) : 0;
  }

  /** Returns the bytes that are in use while the object is validated. */
  public static long toValidate(byte[] json) {
    CompiledSize size = new CompiledSize(json);
    return size.keptBytes + CEL_PARSER_CHARACTER_BYTES * size.longestExpression;
  }

  private void addField(String name, int value) {
    boolean isString = json[value] == '"';
    switch (name) {
      case "served" -> keptBytes += json[value] == '{' ? 0 : VERSION_BYTES;
      case "matchConstraints" -> keptBytes += POLICY_BYTES;
      case "pattern" -> keptBytes += isString ? regexBytes(value) : 0;
      case "rule", "expression", "messageExpression", "valueExpression" -> {
        if (isString) {
          long length = (long) endOfString(value) - value;
          longestExpression = Math.max(longestExpression, length);
          keptBytes += CEL_BYTES + CEL_CHARACTER_BYTES * length;
        }
      }
      default -> {}
    }
    isManagedField = name.startsWith("f:");
  }

  private long regexBytes(int quote) {
    byte[] literal = Arrays.copyOfRange(json, quote, endOfString(quote) + 1);
    String pattern = String.valueOf(Json.parse(literal, JsonLimits.TRUSTED));
    return REGEX_BYTES + REGEX_INSTRUCTION_BYTES * RegularExpressions.size(pattern);
  }

  private int endOfString(int quote) {
    int end = quote + 1;
    while (end < json.length && json[end] != '"') {
      end += json[end] == '\\' ? 2 : 1;
    }
    return end;
  }
}
