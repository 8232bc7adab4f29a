package kontiki.orchestrator.federation.api;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Accesses the metadata and Secret data of unstructured objects. A missing field reads as empty or
 * zero.
 */
public final class ObjectFields {
  private ObjectFields() {}

  public static String name(JsonObject object) {
    return object.stringOrEmpty("metadata", "name");
  }

  public static String namespace(JsonObject object) {
    return object.stringOrEmpty("metadata", "namespace");
  }

  public static String uid(JsonObject object) {
    return object.stringOrEmpty("metadata", "uid");
  }

  public static String resourceVersion(JsonObject object) {
    return object.stringOrEmpty("metadata", "resourceVersion");
  }

  public static long generation(JsonObject object) {
    return object.objectOrEmpty("metadata").integer("generation", 0);
  }

  public static boolean isTerminating(JsonObject object) {
    return !object.stringOrEmpty("metadata", "deletionTimestamp").isEmpty();
  }

  public static String label(JsonObject object, String key) {
    return object.stringOrEmpty("metadata", "labels", key);
  }

  public static String annotation(JsonObject object, String key) {
    return object.stringOrEmpty("metadata", "annotations", key);
  }

  /** Returns 0 if the annotation is missing or is not a number. */
  public static long numericAnnotation(JsonObject object, String key) {
    String value = annotation(object, key);
    return value.matches("[0-9]{1,18}") ? Long.parseLong(value) : 0;
  }

  public static void putLabel(JsonObject object, String key, String value) {
    object.ensureObject("metadata").ensureObject("labels").put(key, value);
  }

  public static void putAnnotation(JsonObject object, String key, String value) {
    object.ensureObject("metadata").ensureObject("annotations").put(key, value);
  }

  /** Reads a base64-encoded field as text. */
  public static String decoded(JsonObject object, String... path) {
    return new String(
        Base64.getDecoder().decode(object.stringOrEmpty(path)), StandardCharsets.UTF_8);
  }

  public static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
