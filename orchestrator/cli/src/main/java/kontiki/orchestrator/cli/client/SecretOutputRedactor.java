package kontiki.orchestrator.cli.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/** Redacts Secret values in describe output and error messages. Pure. */
public final class SecretOutputRedactor {
  public static final String REDACTED = "***";

  /** Shorter values would match parts of any word. */
  private static final int MIN_SEARCHED_LENGTH = 4;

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

  /**
   * Copies an object. If it is a Secret, replaces each value and each annotation: tools keep the
   * applied object in annotations, some of them compressed.
   */
  public static JsonObject mask(JsonObject object) {
    JsonObject copy = object.deepCopy();
    if (isSecret(copy)) {
      sensitiveMaps(copy)
          .forEach(map -> List.copyOf(map.keys()).forEach(key -> map.put(key, REDACTED)));
    }
    return copy;
  }

  /** Returns those of a Secret's data, stringData and annotations that it has. */
  public static List<JsonObject> sensitiveMaps(JsonObject secret) {
    return Stream.of(
            secret.object("data"),
            secret.object("stringData"),
            secret.objectAt("metadata", "annotations"))
        .filter(Objects::nonNull)
        .toList();
  }

  /** Redacts the values of the submitted Secret in an API error message. */
  public static ApiException redactError(ApiException error, JsonObject sent) {
    String message = String.valueOf(error.getMessage());
    String redacted = isSecret(sent) ? redact(message, values(sent)) : message;
    return redacted.equals(message)
        ? error
        : new ApiException(error.code(), error.reason(), redacted);
  }

  private static String redact(String text, List<String> values) {
    return values.stream().reduce(text, (rest, value) -> rest.replace(value, REDACTED));
  }

  /** Returns each value in raw and base64-decoded form, longest first. */
  private static List<String> values(JsonObject secret) {
    List<String> values = new ArrayList<>();
    for (String field : List.of("data", "stringData")) {
      if (secret.get(field) instanceof JsonObject entries) {
        entries.forEach((_, value) -> {
          values.add(String.valueOf(value));
          values.add(new String(decoded(String.valueOf(value)), StandardCharsets.UTF_8).strip());
        });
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
