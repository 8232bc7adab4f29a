package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.authentication.ApiUserInfo;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * The kind-specific behavior of create, update and delete. Methods modify only the object they are
 * given, except for {@link #allocate} and {@link #release}, which manage cluster-wide allocations.
 * Thread-safe.
 */
public interface ResourceStrategy {
  /** The strategy for kinds that need no special handling. */
  ResourceStrategy DEFAULT = new ResourceStrategy() {};

  /** Sets the server-managed fields of a new object. */
  default void prepareForCreate(JsonObject object, Instant now) {}

  /** Sets the fields whose default is the current time, on create and update. */
  default void setDefaultTimes(JsonObject object, Instant now) {}

  /** Records the creating user in a new object, if its kind has fields for that. */
  default void recordCreator(JsonObject object, ApiUserInfo user) {}

  /** Preserves or sets the fields that the server controls on update. */
  default void prepareForUpdate(JsonObject object, JsonObject old) {}

  /** Preserves the fields that a status update must not change. */
  default void prepareForStatusUpdate(JsonObject object, JsonObject old, Instant now) {}

  /** Sets the server-managed fields in an update of a subresource other than status and scale. */
  default void prepareForSubresourceUpdate(JsonObject object, JsonObject old, Instant now) {}

  /** Changes a valid object just before it is stored, on create and update. */
  default void prepareForStorage(JsonObject object) {}

  default List<FieldError> validate(JsonObject object) {
    return List.of();
  }

  default List<FieldError> validateUpdate(JsonObject object, JsonObject old) {
    return List.of();
  }

  /** Validates a status update that has passed the rules of {@code Validation}. */
  default List<FieldError> validateStatusUpdate(JsonObject object, JsonObject old, Instant now) {
    return List.of();
  }

  /** Returns whether spec changes increment metadata.generation. */
  default boolean hasGeneration() {
    return false;
  }

  /** Returns the metadata fields whose changes also increment metadata.generation. */
  default List<String> generationMetadata() {
    return List.of();
  }

  /** Returns whether a PUT must specify a resource version. */
  default boolean requiresResourceVersion() {
    return false;
  }

  /** Returns whether the garbage collector handles the dependents of these objects. */
  default boolean supportsGarbageCollection() {
    return true;
  }

  /** Returns whether a PUT creates an object that does not exist. */
  default boolean createsOnUpdate() {
    return false;
  }

  /** Returns the TTL of objects in seconds. */
  default int ttlSeconds() {
    return Storage.NO_TTL;
  }

  /** Returns a deletion's grace period in seconds. The requested one is null if unspecified. */
  default long gracePeriodSeconds(JsonObject object, @Nullable Long requested) {
    return 0;
  }

  /** Returns whether a completed deletion responds with the object instead of a Status. */
  default boolean returnsDeletedObject() {
    return false;
  }

  /** Returns whether dependents are orphaned when the client specifies no propagation policy. */
  default boolean orphansByDefault() {
    return false;
  }

  /** Returns whether something other than its finalizers blocks the removal of an object. */
  default boolean blocksDeletion(JsonObject object) {
    return false;
  }

  /** Modifies an object when it is marked for deletion. */
  default void prepareForDelete(JsonObject object) {}

  /**
   * Allocates the cluster resources that an object needs and writes them into it. Called after
   * validation and before storing. Allocations of the old object are kept if they still apply.
   *
   * @param old null for a new object
   * @return an action that rolls back the allocation if the object is not stored
   */
  default Runnable allocate(JsonObject object, @Nullable JsonObject old, boolean dryRun) {
    return () -> {};
  }

  /** Releases the allocations that only the old object had. The new one is null if deleted. */
  default void release(@Nullable JsonObject object, JsonObject old) {}
}
