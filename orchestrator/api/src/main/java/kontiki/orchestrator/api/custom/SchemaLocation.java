package kontiki.orchestrator.api.custom;

import com.google.common.math.LongMath;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The position of a nested schema in a CRD, with the restrictions that follow from it.
 *
 * @param noDefaults why the schema may not have a default, or empty if it may
 * @param uncorrelated the path of an enclosing list whose items cannot be correlated with their old
 *     values, or null
 * @param cardinality the maximum number of values of this schema in one object, or negative if
 *     unbounded
 */
record SchemaLocation(
    String path, Level level, String noDefaults, @Nullable String uncorrelated, long cardinality) {
  enum Level {
    ROOT,
    /** In the apiVersion, kind or metadata of a resource. */
    METADATA,
    OTHER
  }

  static SchemaLocation root(String path) {
    return new SchemaLocation(path, Level.ROOT, "", null, 1);
  }

  /** Returns whether the schema at this position describes a resource, with a kind and a name. */
  boolean isResource(JsonObject schema) {
    return level == Level.ROOT || schema.bool("x-kubernetes-embedded-resource");
  }

  SchemaLocation property(JsonObject parent, String name) {
    boolean isMetadata = isResource(parent) && StructuralSchema.RESOURCE_FIELDS.contains(name);
    return new SchemaLocation(
        path + ".properties[" + name + "]",
        isMetadata ? Level.METADATA : childLevel(),
        isMetadata && level == Level.ROOT ? "in top-level " + name : noDefaults,
        uncorrelated,
        childCardinality(parent));
  }

  SchemaLocation values(JsonObject parent) {
    return new SchemaLocation(
        path + ".additionalProperties",
        childLevel(),
        level == Level.METADATA
            ? "inside additionalProperties applying to object metadata"
            : noDefaults,
        uncorrelated,
        childCardinality(parent));
  }

  SchemaLocation items(JsonObject parent) {
    boolean hasKeys = parent.string("x-kubernetes-list-type", "").equals("map");
    return new SchemaLocation(
        path + ".items",
        childLevel(),
        noDefaults,
        uncorrelated != null || hasKeys ? uncorrelated : path,
        childCardinality(parent));
  }

  SchemaLocation junctor(String step) {
    return new SchemaLocation(path + step, childLevel(), noDefaults, uncorrelated, cardinality);
  }

  private Level childLevel() {
    return level == Level.ROOT ? Level.OTHER : level;
  }

  private long childCardinality(JsonObject parent) {
    boolean isList = parent.string("type", "").equals("array");
    if (!isList && parent.get("additionalProperties") == null) {
      return cardinality;
    }
    Long max = parent.integer(isList ? "maxItems" : "maxProperties");
    return max == null || cardinality < 0
        ? -1
        : LongMath.saturatedMultiply(cardinality, Math.max(max, 0));
  }
}
