package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.custom.Definition;
import kontiki.orchestrator.api.custom.DefinitionNames;
import kontiki.orchestrator.api.custom.DefinitionRules;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;

/**
 * The strategy for CRDs. A deleted CRD remains until its objects are gone, and its status records
 * every version that was ever used for storage.
 */
final class CrdStrategy implements ResourceStrategy {
  @Override
  public boolean hasGeneration() {
    return true;
  }

  @Override
  public boolean requiresResourceVersion() {
    return true;
  }

  @Override
  public void prepareForCreate(JsonObject object, Instant now) {
    object.put("status", new JsonObject());
    recordStoredVersion(object);
  }

  @Override
  public void prepareForUpdate(JsonObject object, JsonObject old) {
    recordStoredVersion(object);
  }

  @Override
  public void prepareForStatusUpdate(JsonObject object, JsonObject old, Instant now) {
    if (object.ensureObject("status").strings("storedVersions").isEmpty()) {
      recordStoredVersion(object);
    }
  }

  private static void recordStoredVersion(JsonObject definition) {
    String version = Definition.storageVersion(definition);
    JsonArray stored = definition.ensureObject("status").ensureList("storedVersions");
    if (version != null && !stored.contains(version)) {
      stored.append(version);
    }
  }

  @Override
  public List<FieldError> validate(JsonObject object) {
    return DefinitionRules.check(object);
  }

  @Override
  public List<FieldError> validateUpdate(JsonObject object, JsonObject old) {
    return DefinitionRules.checkUpdate(object, old);
  }

  /** The first delete always just marks the CRD; after that the finalizer holds it. */
  @Override
  public boolean blocksDeletion(JsonObject object) {
    return !ObjectMetadataAccessor.isBeingDeleted(object);
  }

  @Override
  public void prepareForDelete(JsonObject object) {
    JsonObject metadata = ObjectMetadataAccessor.of(object);
    JsonArray finalizers = metadata.ensureList("finalizers");
    if (!finalizers.contains(Definition.CLEANUP_FINALIZER)) {
      finalizers.append(Definition.CLEANUP_FINALIZER);
    }
    DefinitionNames.set(
        object,
        "Terminating",
        true,
        "InstanceDeletionPending",
        "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
        metadata.string("deletionTimestamp", ""));
  }
}
