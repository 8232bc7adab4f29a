package kontiki.orchestrator.apiserver.registry;

import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;

/** Reads and sets the {@code metadata} of objects of any kind. Pure. */
public final class ObjectMetadataAccessor {

  private ObjectMetadataAccessor() {}

  public static JsonObject of(JsonObject object) {
    return object.ensureObject("metadata");
  }

  public static String name(JsonObject object) {
    return of(object).string("name", "");
  }

  public static String namespace(JsonObject object) {
    return of(object).string("namespace", "");
  }

  public static String uid(JsonObject object) {
    return of(object).string("uid", "");
  }

  public static String resourceVersion(JsonObject object) {
    return of(object).string("resourceVersion", "");
  }

  public static boolean isBeingDeleted(JsonObject object) {
    return of(object).get("deletionTimestamp") != null;
  }

  public static List<String> finalizers(JsonObject object) {
    return of(object).strings("finalizers");
  }

  /** Returns an annotation's value, or an empty string if it is absent. */
  public static String annotation(JsonObject object, String key) {
    return object.stringOrEmpty("metadata", "annotations", key);
  }

  /** Sets the server-managed fields of a new object. */
  static void fillForCreate(JsonObject object, String uid, String now) {
    JsonObject metadata = of(object);
    metadata.remove("deletionTimestamp");
    metadata.remove("deletionGracePeriodSeconds");
    metadata.remove("selfLink");
    metadata.remove("resourceVersion");
    metadata.put("uid", uid);
    metadata.put("creationTimestamp", now);
  }

  /** Copies the fields that an update cannot change from the old object. */
  static void preserveSystemFields(JsonObject object, JsonObject old) {
    JsonObject metadata = of(object);
    JsonObject before = of(old);
    for (String key : List.of("uid", "creationTimestamp", "generation")) {
      metadata.putOrRemove(key, before.get(key));
    }
    // Validation rejects any other change to these two fields.
    metadata.putUnlessNull("deletionTimestamp", before.get("deletionTimestamp"));
    if (metadata.get("deletionGracePeriodSeconds") == null) {
      metadata.putUnlessNull(
          "deletionGracePeriodSeconds", before.get("deletionGracePeriodSeconds"));
    }
    metadata.remove("selfLink");
  }

  /**
   * Increments the generation if anything but metadata and status has changed. For custom resources
   * without a status subresource, a status change also increments it.
   *
   * @param metadata the metadata fields whose changes also increment it
   */
  static void updateGeneration(
      ResourceType type, JsonObject object, JsonObject old, List<String> metadata) {
    boolean separateStatus = type.builtin() || type.hasSubresource("status");
    boolean sameStatus = separateStatus || Objects.equals(object.get("status"), old.get("status"));
    boolean sameMetadata =
        metadata.stream().allMatch(key -> Objects.equals(of(object).get(key), of(old).get(key)));
    if (!sameSpec(object, old) || !sameStatus || !sameMetadata) {
      long before = of(old).integer("generation", 0);
      of(object).put("generation", before + 1);
    }
  }

  private static boolean sameSpec(JsonObject object, JsonObject old) {
    return isSubset(object, old) && isSubset(old, object);
  }

  private static boolean isSubset(JsonObject object, JsonObject other) {
    for (int i = 0; i < object.size(); i++) {
      String key = object.keyAt(i);
      boolean isSpec = !key.equals("metadata") && !key.equals("status");
      if (isSpec && !Json.equal(object.valueAt(i), other.get(key))) {
        return false;
      }
    }
    return true;
  }
}
