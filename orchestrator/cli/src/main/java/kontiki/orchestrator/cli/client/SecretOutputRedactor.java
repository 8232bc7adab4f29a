package kontiki.orchestrator.cli.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Redacts Secret values in objects, diffs and error messages. The values of an object include those
 * of the Secrets inside it, such as the manifests of a ManifestSet. Pure.
 */
public final class SecretOutputRedactor {
  public static final String REDACTED = "***";

  private static final String MARK = REDACTED + "\0";

  /** Shorter values would match parts of any word. */
  private static final int MIN_SEARCHED_LENGTH = 4;

  /** An entry of a Secret's data, or a text that can contain one. */
  private record Field(JsonObject parent, String key, boolean isData) {
    @Nullable Object value() {
      return parent.get(key);
    }
  }

  private SecretOutputRedactor() {}

  public static boolean isSecret(JsonObject object) {
    return "Secret".equals(object.string("kind"));
  }

  /** Copies a Secret, replacing its values with their sizes and redacting its annotations. */
  public static JsonObject summarize(JsonObject secret) {
    JsonObject copy = secret.deepCopy();
    JsonObject data = copy.ensureObject("data");
    for (String key : List.copyOf(data.keys())) {
      data.put(key, decoded(data.string(key, "")).length + " bytes");
    }
    List<String> values = values(secret);
    JsonObject annotations = copy.ensureObject("metadata").ensureObject("annotations");
    for (String key : List.copyOf(annotations.keys())) {
      // kubectl and other tools keep the applied object, with its earlier values, as JSON.
      String text = annotations.string(key, "");
      annotations.put(key, text.stripLeading().startsWith("{") ? REDACTED : redact(text, values));
    }
    return copy;
  }

  /** Returns whether an object is a Secret, or has the values of one inside it. */
  public static boolean isSensitive(JsonObject object) {
    return isSecret(object) || !sensitiveFields(object).isEmpty();
  }

  /** Copies an object, and replaces its Secret values. */
  public static JsonObject mask(JsonObject object) {
    return replace(object, _ -> REDACTED);
  }

  /** Returns whether {@link #mask} has replaced a value of this object. */
  public static boolean hasMaskedValue(JsonObject object) {
    return sensitiveFields(object).stream().anyMatch(field -> REDACTED.equals(field.value()));
  }

  /**
   * Copies an object, and marks its Secret values. Marked values can still be compared, and {@link
   * #maskMarked} finds them in any part of the object.
   */
  public static JsonObject mark(JsonObject object) {
    return replace(object, value -> MARK + Json.writeText(value));
  }

  /** Copies a part of a marked object, and replaces its Secret values. */
  public static @Nullable Object maskMarked(@Nullable Object part) {
    if (part instanceof JsonObject object) {
      JsonObject copy = new JsonObject();
      object.forEach((key, value) -> copy.put(key, maskMarked(value)));
      return copy;
    }
    if (part instanceof JsonArray list) {
      JsonArray copy = new JsonArray();
      list.forEach(item -> copy.append(maskMarked(item)));
      return copy;
    }
    return part instanceof String text && text.startsWith(MARK) ? REDACTED : part;
  }

  private static JsonObject replace(
      JsonObject object, Function<@Nullable Object, String> replacement) {
    JsonObject copy = object.deepCopy();
    sensitiveFields(copy)
        .forEach(field -> field.parent().put(field.key(), replacement.apply(field.value())));
    return copy;
  }

  private static List<Field> sensitiveFields(@Nullable Object tree) {
    List<Field> fields = new ArrayList<>();
    collect(tree, fields);
    return fields;
  }

  private static void collect(@Nullable Object tree, List<Field> fields) {
    if (tree instanceof JsonArray list) {
      list.forEach(item -> collect(item, fields));
    } else if (tree instanceof JsonObject secret && isSecret(secret)) {
      // Tools keep the applied object in annotations, some of them compressed.
      addAll(secret.objectAt("metadata", "annotations"), false, fields);
      addAll(secret.object("data"), true, fields);
      addAll(secret.object("stringData"), true, fields);
    } else if (tree instanceof JsonObject object) {
      boolean patchesSecret = "Secret".equals(object.at("target", "kind"));
      object.forEach((key, value) -> {
        if ((patchesSecret && key.equals("patch"))
            || (key.equals(LastAppliedAnnotation.KEY)
                && value instanceof String json
                && hasSecretValues(json))) {
          fields.add(new Field(object, key, false));
        } else {
          collect(value, fields);
        }
      });
    }
  }

  private static void addAll(@Nullable JsonObject map, boolean isData, List<Field> fields) {
    if (map != null) {
      map.keys().forEach(key -> fields.add(new Field(map, key, isData)));
    }
  }

  private static boolean hasSecretValues(String json) {
    try {
      return json.equals(REDACTED)
          || (json.contains("\"Secret\"") && isSensitive(Json.parseObject(json)));
    } catch (TreeSyntaxException malformed) {
      return true;
    }
  }

  /** Redacts the Secret values of the submitted object in an API error message. */
  public static ApiException redactError(ApiException error, JsonObject sent) {
    String message = String.valueOf(error.getMessage());
    String redacted = redact(message, values(sent));
    return redacted.equals(message)
        ? error
        : new ApiException(error.code(), error.reason(), redacted);
  }

  private static String redact(String text, List<String> values) {
    return values.stream().reduce(text, (rest, value) -> rest.replace(value, REDACTED));
  }

  /** Returns each value in raw and base64-decoded form, longest first. */
  private static List<String> values(JsonObject object) {
    List<String> values = new ArrayList<>();
    for (Field field : sensitiveFields(object)) {
      if (field.isData()) {
        String value = String.valueOf(field.value());
        values.add(value);
        values.add(new String(decoded(value), StandardCharsets.UTF_8).strip());
      }
    }
    values.removeIf(value -> value.length() < MIN_SEARCHED_LENGTH);
    values.sort(Comparator.comparingInt(String::length).reversed());
    return values;
  }

  private static byte[] decoded(String value) {
    try {
      return Base64.getDecoder().decode(value);
    } catch (IllegalArgumentException notBase64) {
      return value.getBytes(StandardCharsets.UTF_8);
    }
  }
}
