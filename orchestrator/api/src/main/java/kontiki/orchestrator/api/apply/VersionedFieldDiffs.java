package kontiki.orchestrator.api.apply;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.apply.Versions.UnconvertibleException;
import kontiki.orchestrator.api.schema.Canonical;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The difference between two states of an object, in any API version of its kind. Each version is
 * converted and compared lazily, at most once.
 */
final class VersionedFieldDiffs {
  private final Versions versions;
  private final @Nullable JsonObject before;
  private final JsonObject after;
  private final Map<String, Optional<FieldDiff>> cache = new HashMap<>();
  private final Map<String, UnconvertibleException> failures = new HashMap<>();

  /**
   * @param before the old object, or null on create
   */
  VersionedFieldDiffs(Versions versions, @Nullable JsonObject before, JsonObject after) {
    this.versions = versions;
    this.before = before;
    this.after = after;
  }

  /**
   * Returns the difference in the given version, or empty if that version no longer exists.
   *
   * @throws UnconvertibleException if the objects cannot currently be converted to that version
   */
  Optional<FieldDiff> forVersion(String apiVersion) {
    UnconvertibleException failure = failures.get(apiVersion);
    if (failure != null) {
      throw failure;
    }
    try {
      return cache.computeIfAbsent(apiVersion, name -> versions.find(name).map(this::compare));
    } catch (UnconvertibleException failed) {
      failures.put(apiVersion, failed);
      throw failed;
    }
  }

  private FieldDiff compare(Versions.Version version) {
    return FieldDiff.of(
        version.shape(),
        before == null ? zeroObject(version.type()) : version.convert().apply(before),
        version.convert().apply(after));
  }

  /** Returns the baseline for a create, which has only the fields that are always serialized. */
  private static JsonObject zeroObject(@Nullable StructType type) {
    if (type == null) {
      return new JsonObject();
    }
    JsonObject empty = new JsonObject();
    Canonical.emit(type, new @Nullable Object[type.size()], empty);
    return empty;
  }
}
