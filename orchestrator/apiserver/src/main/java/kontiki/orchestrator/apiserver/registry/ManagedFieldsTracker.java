package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.apply.ManagedFields;
import kontiki.orchestrator.api.apply.Versions;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Maintains metadata.managedFields, which records the manager of each field. Pure. */
final class ManagedFieldsTracker {
  private static final String KEY = "managedFields";
  private static final String STATUS = "status";

  /** The spec of this resource never changes, so no manager owns it. */
  static final String CSRS = "certificatesigningrequests.certificates.k8s.io";

  /** Subresources whose request is not the object, so the server chooses the fields to change. */
  static final Set<String> UNTRACKED_SUBRESOURCES = Set.of("binding", "eviction");

  private ManagedFieldsTracker() {}

  /**
   * Records the call's manager as the owner of the fields that its request changes. Runs before
   * admission, so nobody owns what admission and the strategies add. Does nothing for an apply,
   * which has already recorded its fields, and for a restore, which sends them.
   *
   * @param object in the call's version; its managedFields are set in place
   * @param old in the call's version; null for a new object
   */
  static void recordWrite(
      ResourceCall call, JsonObject object, @Nullable JsonObject old, Instant now) {
    if (call.options().apply()
        || UNTRACKED_SUBRESOURCES.contains(call.subresource())
        || RestoredObjects.isRestore(call, object)) {
      return;
    }
    // Only a client's own document is already in canonical form.
    boolean canonical =
        !call.options().internal()
            && (call.subresource().isEmpty() || call.subresource().equals(STATUS));
    JsonObject requested =
        ownableChanges(
            call,
            canonical ? object : ObjectPruningAndDefaulting.normalize(call.type(), object),
            old);
    ManagedFields.track(
        lenientVersions(call),
        old,
        requested,
        FieldManager.update(
            call.options().fieldManager(), call.type().apiVersion(), call.subresource()),
        now);
    ObjectMetadataAccessor.of(object).putOrRemove(KEY, requested.at("metadata", KEY));
  }

  /** Records the owner of an object that bypasses {@link ObjectWriter}, such as a review. */
  static void recordCreation(
      StructType shape, JsonObject object, FieldManager manager, Instant now) {
    Versions.Version only = new Versions.Version(shape, UnaryOperator.identity());
    ManagedFields.track(apiVersion -> Optional.of(only), null, object, manager, now);
  }

  /** Returns the object without the changes that the request cannot make. Shares its values. */
  private static JsonObject ownableChanges(
      ResourceCall call, JsonObject object, @Nullable JsonObject old) {
    if (old != null && call.subresource().equals(STATUS)) {
      JsonObject metadata = shallowCopy(ObjectMetadataAccessor.of(object));
      StatusRules.protectedMetadata(call.type())
          .forEach(key -> metadata.putOrRemove(key, old.at("metadata", key)));
      JsonObject result = shallowCopy(old).put("metadata", metadata);
      result.putOrRemove(STATUS, object.get(STATUS));
      return result;
    }
    if (old != null && !call.subresource().isEmpty()) {
      return SubresourceRules.restrictUpdate(call.subresource(), object, old);
    }
    JsonObject result = shallowCopy(object);
    if (call.type().hasSubresource(STATUS)) {
      result.putOrRemove(STATUS, old == null ? null : old.get(STATUS));
    }
    if (call.type().groupResource().equals(CSRS)) {
      result.putOrRemove("spec", old == null ? null : old.get("spec"));
    }
    return result;
  }

  private static JsonObject shallowCopy(JsonObject object) {
    JsonObject copy = new JsonObject(object.size());
    object.forEach(copy::append);
    return copy;
  }

  /** Restores the managedFields from before admission if a webhook or policy has corrupted them. */
  static void restoreIfMalformed(ResourceCall call, JsonObject admitted, @Nullable Object before) {
    if (!Json.equal(admitted.at("metadata", KEY), before)
        && !ManagedFields.isWellFormed(admitted)) {
      ObjectMetadataAccessor.of(admitted).putOrRemove(KEY, before);
      call.warn(
          ".metadata.managedFields was in an invalid state after admission; this could be caused by"
              + " an outdated mutating admission controller; please fix your requests");
    }
  }

  /** Keeps the old timestamps if nothing else has changed, so that the write remains a no-op. */
  static void keepTimesIfUnchanged(JsonObject object, JsonObject old) {
    if (withoutVolatileMetadata(object).equals(withoutVolatileMetadata(old))
        && entriesWithoutTimes(object).equals(entriesWithoutTimes(old))) {
      ObjectMetadataAccessor.of(object).putOrRemove(KEY, old.at("metadata", KEY));
    }
  }

  private static JsonObject withoutVolatileMetadata(JsonObject object) {
    JsonObject metadata = shallowCopy(ObjectMetadataAccessor.of(object));
    metadata.remove(KEY);
    metadata.remove("resourceVersion");
    return shallowCopy(object).put("metadata", metadata);
  }

  private static Set<JsonObject> entriesWithoutTimes(JsonObject object) {
    return ObjectMetadataAccessor.of(object).objects(KEY).stream()
        .map(entry -> shallowCopy(entry).put("time", ""))
        .collect(Collectors.toSet());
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
}
