package kontiki.orchestrator.api.cel.internal.schema;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the minimum and maximum size of a schema's values in a request of at most 3 MiB
 * (apiserver, pkg/cel/common/schemas.go).
 */
public final class SchemaSizeEstimator {
  private static final long MAX_REQUEST_BYTES = 3 << 20;

  /** The request size limit minus the enclosing pair of quotes or brackets. */
  private static final long MAX_CONTENT_BYTES = MAX_REQUEST_BYTES - 2;

  private SchemaSizeEstimator() {}

  /** Returns the maximum number of characters, items or keys of a value, or 0 for other types. */
  public static long maxSize(JsonObject schema) {
    if (schema.bool("x-kubernetes-int-or-string")) {
      return maxStringSize(schema);
    }
    return switch (schema.string("type", "")) {
      case "string" -> maxStringSize(schema);
      case "array" ->
          schema.integer(
              "maxItems",
              MAX_CONTENT_BYTES / (minSerializedBytes(schema.object("items"), false) + 1));
      case "object" -> {
        JsonObject values = schema.object("additionalProperties");
        yield values == null
            ? 0
            : schema.integer(
                "maxProperties", MAX_CONTENT_BYTES / (minSerializedBytes(values, false) + 6));
      }
      default -> 0;
    };
  }

  private static long maxStringSize(JsonObject schema) {
    Long maxLength = schema.integer("maxLength");
    if (maxLength != null) {
      return schema.string("format", "").equals("byte") ? maxLength : 4 * maxLength;
    }
    JsonArray values = schema.list("enum");
    if (values != null && !values.isEmpty()) {
      return values.strings().stream().mapToLong(String::length).max().orElse(1);
    }
    return switch (schema.string("format", "")) {
      case "duration", "date-time" -> 32;
      case "date" -> 12;
      default -> MAX_CONTENT_BYTES;
    };
  }

  /** Returns the minimum size of a serialized value, in bytes. */
  static long minSerializedBytes(@Nullable JsonObject schema, boolean isResource) {
    if (schema == null || schema.bool("x-kubernetes-int-or-string")) {
      return 1;
    }
    return switch (isResource ? "object" : schema.string("type", "")) {
      case "object" -> {
        long size = 2;
        JsonObject properties = schema.object("properties");
        List<String> required = properties == null ? List.of() : schema.strings("required");
        for (String name : required) {
          JsonObject property = properties == null ? null : properties.object(name);
          if (property != null && property.get("default") == null) {
            size += name.length() + minSerializedBytes(property, false) + 4;
          }
        }
        yield size;
      }
      case "array" -> 2;
      case "boolean" -> 4;
      case "string" ->
          switch (schema.string("format", "")) {
            case "duration" -> 3;
            case "date" -> 12;
            case "date-time" -> 21;
            default -> 2;
          };
      default -> 1;
    };
  }

  /** Returns the maximum number of values of a schema that fit in one request, at any position. */
  public static long maxOccurrences(JsonObject schema, boolean isResource) {
    return MAX_REQUEST_BYTES / (minSerializedBytes(schema, isResource) + 1);
  }
}
