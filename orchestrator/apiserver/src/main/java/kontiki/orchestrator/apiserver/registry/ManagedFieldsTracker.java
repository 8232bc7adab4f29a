package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.apply.ManagedFields;
import kontiki.orchestrator.api.apply.Versions;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.internal.JsonFields;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Maintains metadata.managedFields, which records the manager of each field. Pure. */
final class ManagedFieldsTracker {
  private static final String KEY = "managedFields";

  private ManagedFieldsTracker() {}

  /**
   * Records the call's manager as the owner of the changed fields, in the request's API version.
   * Does nothing for an apply, which has already recorded them, or for a no-op write.
   *
   * @param object in canonical form
   * @param old null for a new object
   */
  static void recordWrite(
      ResourceCall call, JsonObject object, @Nullable JsonObject old, Instant now) {
    if (call.options().apply() || (old != null && isSame(object, old))) {
      return;
    }
    ManagedFields.track(
        lenientVersions(call),
        old,
        object,
        FieldManager.update(
            call.options().fieldManager(), call.type().apiVersion(), call.subresource()),
        now);
  }

  /**
   * Like {@link #versions}, for writes that do not depend on ownership in other versions, so that a
   * failing conversion webhook does not block them.
   */
  private static Versions lenientVersions(ResourceCall call) {
    Versions all = versions(call);
    return apiVersion ->
        apiVersion.equals(call.type().apiVersion())
            ? all.find(apiVersion)
            : all.find(apiVersion)
                .map(version ->
                    new Versions.Version(
                        version.type(),
                        object -> {
                          try {
                            return version.convert().apply(object);
                          } catch (StatusException conversionError) {
                            throw new Versions.UnconvertibleException(conversionError);
                          }
                        }));
  }

  /** Returns the versions of the call's kind. */
  static Versions versions(ResourceCall call) {
    return apiVersion -> {
      Optional<ResourceType> type =
          apiVersion.equals(call.type().apiVersion())
              ? Optional.of(call.type())
              : call.resource().version(apiVersion);
      return type.map(found ->
          new Versions.Version(
              ObjectSchema.of(found).shape(), object -> ObjectConverter.convert(object, found)));
    };
  }

  private static boolean isSame(JsonObject object, JsonObject old) {
    JsonObject given = ObjectMetadataAccessor.of(object);
    JsonObject before = ObjectMetadataAccessor.of(old);
    if (given.get(KEY) == null && before.get(KEY) != null) {
      given.put(KEY, before.get(KEY));
    }
    Object version = given.get("resourceVersion");
    given.put("resourceVersion", before.get("resourceVersion"));
    boolean same = object.equals(old);
    JsonFields.putOrRemove(given, "resourceVersion", version);
    return same;
  }
}
