package kontiki.orchestrator.apiserver.registry;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.RandomNameSuffix;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter.Permit;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import org.jspecify.annotations.Nullable;

/**
 * Creates and updates objects of any kind with one pipeline: prepare, default, admit, validate,
 * allocate, compare-and-set. Thread-safe: the datastore resolves races.
 */
public final class ObjectWriter {
  /** The number of names tried for an object with generateName. */
  static final int NAME_ATTEMPTS = 8;

  /** The number of lost races after which an update fails with a conflict. */
  static final int CHANGE_ATTEMPTS = 32;

  /** Subresources with their own rules about which fields may change. */
  private static final Set<String> SPECIAL_SUBRESOURCES =
      Set.of("binding", "finalize", "eviction", "ephemeralcontainers", "resize", "approval");

  private static final int GENERATED_PREFIX_MAX = 58;
  private static final Pattern POSITIVE_NUMBER = Pattern.compile("0*[1-9]\\d*");

  private final Storage storage;
  private final AdmissionChain admission;
  private final AdmissionAdapter admissionAdapter;
  private final RequestMemoryBudget memory;
  private final NamespaceLimiter limiter;
  private final InstantSource clock;
  private final RandomGenerator random;

  public ObjectWriter(
      Storage storage,
      AdmissionChain admission,
      RequestMemoryBudget memory,
      NamespaceLimiter limiter,
      InstantSource clock,
      RandomGenerator random) {
    this.storage = storage;
    this.admission = admission;
    this.admissionAdapter = new AdmissionAdapter(admission, clock);
    this.memory = memory;
    this.limiter = limiter;
    this.clock = clock;
    this.random = random;
  }

  InstantSource clock() {
    return clock;
  }

  AdmissionAdapter admissionAdapter() {
    return admissionAdapter;
  }

  /** The result of a write: the stored object, and whether it was created. */
  public record Written(JsonObject object, boolean created) {}

  /**
   * Stores a new object.
   *
   * @param object in the call's version; modified by this method
   */
  public JsonObject create(ResourceCall call, JsonObject object) {
    JsonObject metadata = ObjectMetadataAccessor.of(object);
    String prefix = metadata.string("generateName", "");
    boolean generate = ObjectMetadataAccessor.name(object).isEmpty() && !prefix.isEmpty();
    for (int attempt = 1; ; attempt++) {
      if (generate) {
        metadata.put("name", generateName(prefix));
      }
      JsonObject created =
          tryCreate(call.named(ObjectMetadataAccessor.name(object)), object.deepCopy());
      if (created != null) {
        return created;
      }
      String name = ObjectMetadataAccessor.name(object);
      if (!generate) {
        throw ApiErrors.alreadyExists(call.type().group(), call.type().plural(), name);
      }
      if (attempt == NAME_ATTEMPTS) {
        throw ApiErrors.generateNameConflict(call.type().group(), call.type().plural(), name);
      }
    }
  }

  /** Returns the stored object, or null if its name is taken. */
  private @Nullable JsonObject tryCreate(ResourceCall call, JsonObject object) {
    if (call.type().custom() != null && !call.type().allows("create")) {
      throw call.forbidden("create not allowed while custom resource definition is terminating");
    }
    StoredResource resource = call.resource();
    ResourceStrategy strategy = resource.strategy();
    Instant now = clock.instant();
    boolean hasResourceVersion =
        POSITIVE_NUMBER.matcher(ObjectMetadataAccessor.resourceVersion(object)).matches();
    ObjectPruningAndDefaulting.setTypeAndNamespace(call, object);
    ObjectMetadataAccessor.fillForCreate(object, newUid(), Timestamps.seconds(now));
    boolean isRestore = RestoredObjects.isRestore(call, object);
    ManagedFieldsTracker.recordWrite(call, object, null, now);
    Object managedFields = object.at("metadata", "managedFields");
    admission.admit(new AdmissionRequest(AdmissionRequest.Operation.CREATE, call, object, null));
    ManagedFieldsTracker.restoreIfMalformed(call, object, managedFields);
    RestoredObjects.unmark(object);
    JsonObject stored = ObjectConverter.convert(object, resource.type());
    JsonObject saved = isRestore ? stored.deepCopy() : null;
    StoredEmptyLists.replaceByNull(resource.type(), stored);
    StatusRules.clearForCreate(call.type(), stored);
    DisabledFields.drop(call, stored, null);
    strategy.setDefaultTimes(stored, now);
    strategy.prepareForCreate(stored, now);
    strategy.recordCreator(stored, call.user());
    if (strategy.hasGeneration()) {
      ObjectMetadataAccessor.of(stored).put("generation", 1L);
    }
    if (saved != null) {
      RestoredObjects.keepSavedFields(stored, saved);
    }
    stored = ObjectPruningAndDefaulting.normalize(resource.type(), stored);
    NumberRange.check(stored, null);

    RequestMemoryBudget.reserveCompiled(call, stored, null);
    List<FieldError> errors = ObjectPruningAndDefaulting.validate(call, stored, null);
    errors.addAll(strategy.validate(stored));
    rejectIfInvalid(call, ObjectMetadataAccessor.name(stored), errors);
    // First, because ResourceQuotas are charged and addresses allocated by writes of their own.
    try (Permit permit = limiter.admitCreate(call, stored)) {
      admission.validate(
          new AdmissionRequest(AdmissionRequest.Operation.CREATE, call, stored, null));
      ObjectPruningAndDefaulting.warnings(call, stored, null).forEach(call::warn);
      if (hasResourceVersion && !call.options().dryRun() && !call.options().createOnUpdate()) {
        throw ApiErrors.unclassified("resourceVersion should not be set on objects to be created");
      }
      return allocateAndStore(call, stored, permit);
    }
  }

  private @Nullable JsonObject allocateAndStore(
      ResourceCall call, JsonObject stored, Permit permit) {
    call.resource().strategy().prepareForStorage(stored);
    Runnable undo = call.resource().strategy().allocate(stored, null, call.options().dryRun());
    boolean done = false;
    try {
      JsonObject result = store(call.named(ObjectMetadataAccessor.name(stored)), stored, permit);
      done = result != null && !call.options().dryRun();
      return result == null ? null : ObjectConverter.convert(result, call.type());
    } finally {
      if (!done) {
        undo.run();
      }
    }
  }

  private @Nullable JsonObject store(ResourceCall call, JsonObject object, Permit permit) {
    if (call.options().dryRun()) {
      return storage.get(call.key()).entry() == null ? object : null;
    }
    byte[] bytes = StorageCodec.encode(object);
    int ttlSeconds = call.resource().strategy().ttlSeconds();
    return switch (permit.record(storage.create(call.key(), bytes, ttlSeconds))) {
      case WriteResult.Written written -> StorageCodec.withRevision(object, written.revision());
      case WriteResult.Conflict conflict -> null;
    };
  }

  /** Replaces an object, or creates it if its kind allows create on update. */
  public Written update(ResourceCall call, JsonObject object) {
    String version = ObjectMetadataAccessor.resourceVersion(object);
    boolean unconditional = version.isEmpty() || version.equals("0");
    JsonObject changed =
        guaranteedUpdate(
            call,
            old -> {
              if (unconditional && call.resource().strategy().requiresResourceVersion()) {
                throw resourceVersionRequired(call);
              }
              return object.deepCopy();
            });
    if (changed != null) {
      return new Written(changed, false);
    }
    boolean creates = call.resource().strategy().createsOnUpdate() && call.subresource().isEmpty();
    if (!creates) {
      throw call.notFound();
    }
    if (!ObjectMetadataAccessor.uid(object).isEmpty()) {
      throw ObjectDeleter.preconditionFailed(call, "UID", ObjectMetadataAccessor.uid(object), "");
    }
    return new Written(create(call.asCreateOnUpdate(), object), true);
  }

  private static StatusException resourceVersionRequired(ResourceCall call) {
    return ApiErrors.invalid(
        call.type().group(),
        call.type().plural(),
        call.name(),
        List.of(
            FieldError.invalid("metadata.resourceVersion", 0L, "must be specified for an update")));
  }

  /**
   * Updates an object with a function, retrying on conflicts. If the function's result has a
   * resource version, only an object with that version is replaced.
   *
   * @param change receives a private copy in the call's version and returns an object in the same
   *     version
   * @return the updated object, or null if it does not exist
   */
  public @Nullable JsonObject guaranteedUpdate(
      ResourceCall call, UnaryOperator<JsonObject> change) {
    try (var _ = memory.reserveUpdate(call)) {
      return updateWithRetries(call, change);
    }
  }

  private @Nullable JsonObject updateWithRetries(
      ResourceCall call, UnaryOperator<JsonObject> change) {
    CachedObject cached = call.cachedForWrite();
    boolean fresh = cached == null;
    Storage.Entry entry = cached == null ? storage.get(call.key()).entry() : cached.stored();
    for (int attempt = 0; entry != null && attempt < CHANGE_ATTEMPTS; attempt++) {
      JsonObject old = ObjectConverter.convert(StorageCodec.decode(entry), call.resource().type());
      Attempt outcome;
      try {
        outcome = tryUpdate(call, entry, old, change);
      } catch (StatusException e) {
        // The cached object may be stale, so fail only on data read from the datastore.
        // A throttled request is tried again by its client.
        if (fresh || e.code() == 429) {
          throw e;
        }
        outcome = new Attempt.Retry(storage.get(call.key()).entry());
      }
      if (!fresh && outcome instanceof Attempt.Done done && !done.isWritten()) {
        // No compare-and-set has shown that the cached object is current.
        Storage.Entry current = storage.get(call.key()).entry();
        outcome = entry.hasRevisionOf(current) ? outcome : new Attempt.Retry(current);
      }
      switch (outcome) {
        case Attempt.Done done -> {
          return ObjectConverter.convert(done.object(), call.type());
        }
        case Attempt.Retry retry -> {
          entry = retry.current();
          fresh = true;
        }
      }
    }
    if (entry != null) {
      throw call.modified();
    }
    return null;
  }

  /** Like {@link #guaranteedUpdate}, but fails with NotFound if the object does not exist. */
  public JsonObject updateExisting(ResourceCall call, UnaryOperator<JsonObject> change) {
    JsonObject updated = guaranteedUpdate(call, change);
    if (updated == null) {
      throw call.notFound();
    }
    return updated;
  }

  private sealed interface Attempt {
    record Done(JsonObject object, boolean isWritten) implements Attempt {}

    record Retry(Storage.@Nullable Entry current) implements Attempt {}
  }

  private Attempt tryUpdate(
      ResourceCall call, Storage.Entry entry, JsonObject old, UnaryOperator<JsonObject> change) {
    StoredResource resource = call.resource();
    JsonObject live = ObjectConverter.convert(old, call.type());
    JsonObject next = change.apply(live.deepCopy());
    checkPreconditions(call, next, old);
    ObjectPruningAndDefaulting.setTypeAndNamespace(call, next);
    ObjectMetadataAccessor.preserveSystemFields(next, old);
    ManagedFieldsTracker.recordWrite(call, next, live, clock.instant());
    Object managedFields = next.at("metadata", "managedFields");
    next = admissionAdapter.admitUpdate(call, next, old);
    ManagedFieldsTracker.restoreIfMalformed(call, next, managedFields);
    RestoredObjects.unmark(next);
    JsonObject stored = ObjectConverter.convert(next, resource.type());
    StoredEmptyLists.replaceByNull(resource.type(), stored);
    DisabledFields.drop(call, stored, old);
    stored = prepareForUpdate(call, stored, old);
    stored = ObjectPruningAndDefaulting.normalize(resource.type(), stored);
    NumberRange.check(stored, old);
    ManagedFieldsTracker.keepTimesIfUnchanged(stored, old);
    RequestMemoryBudget.reserveCompiled(call, stored, old);
    List<FieldError> errors = ObjectPruningAndDefaulting.validate(call, stored, old);
    errors.addAll(SubresourceRules.validate(call.subresource(), stored, old));
    if (!call.subresource().equals("status")
        && !SPECIAL_SUBRESOURCES.contains(call.subresource())) {
      ResourceStrategy strategy = resource.strategy();
      errors.addAll(
          Validation.ratchet(
              strategy.validateUpdate(stored, old), stored, old, strategy::validate));
    } else if (call.subresource().equals("status") && errors.isEmpty()) {
      errors.addAll(resource.strategy().validateStatusUpdate(stored, old, clock.instant()));
    }
    rejectIfInvalid(call, call.name(), errors);
    admissionAdapter.validateUpdate(call, stored, old);
    ObjectPruningAndDefaulting.warnings(call, stored, old).forEach(call::warn);
    if (isReadyForRemoval(resource, stored)) {
      return finishDeletion(call, entry, stored, old);
    }
    return replace(call, entry, stored, old);
  }

  private JsonObject prepareForUpdate(ResourceCall call, JsonObject next, JsonObject old) {
    StoredResource resource = call.resource();
    ResourceStrategy strategy = resource.strategy();
    if (call.subresource().equals("status")) {
      JsonObject merged = StatusRules.statusOnly(resource.type(), next, old);
      strategy.prepareForStatusUpdate(merged, old, clock.instant());
      return merged;
    }
    if (SPECIAL_SUBRESOURCES.contains(call.subresource())) {
      JsonObject changed = SubresourceRules.restrictUpdate(call.subresource(), next, old);
      strategy.prepareForSubresourceUpdate(changed, old, clock.instant());
      if (strategy.hasGeneration() && SubresourceRules.changesSpec(call.subresource())) {
        ObjectMetadataAccessor.updateGeneration(call.type(), changed, old, List.of());
      }
      return changed;
    }
    StatusRules.keepStatus(call.type(), next, old);
    strategy.prepareForUpdate(next, old);
    strategy.setDefaultTimes(next, clock.instant());
    if (strategy.hasGeneration()) {
      ObjectMetadataAccessor.updateGeneration(
          call.type(), next, old, strategy.generationMetadata());
    }
    return next;
  }

  private Attempt replace(
      ResourceCall call, Storage.Entry entry, JsonObject stored, JsonObject old) {
    ResourceStrategy strategy = call.resource().strategy();
    boolean dryRun = call.options().dryRun();
    strategy.prepareForStorage(stored);
    Runnable undo = strategy.allocate(stored, old, dryRun);
    boolean done = false;
    try {
      byte[] bytes = StorageCodec.encode(stored);
      if (Arrays.equals(bytes, entry.value()) && storage.isCurrent(entry.key())) {
        done = !dryRun;
        return new Attempt.Done(StorageCodec.withRevision(stored, entry.revision()), false);
      }
      WriteResult result;
      boolean isBeingDeleted = ObjectMetadataAccessor.isBeingDeleted(old);
      try (Permit permit = limiter.admitUpdate(call, bytes, entry.value(), isBeingDeleted)) {
        if (dryRun) {
          return new Attempt.Done(StorageCodec.withRevision(stored, entry.revision()), false);
        }
        result =
            permit.record(
                storage.replace(entry.key(), bytes, entry.revision(), strategy.ttlSeconds()));
      }
      return switch (result) {
        case WriteResult.Written written -> {
          done = true;
          strategy.release(stored, old);
          yield new Attempt.Done(StorageCodec.withRevision(stored, written.revision()), true);
        }
        case WriteResult.Conflict conflict -> new Attempt.Retry(conflict.current());
      };
    } finally {
      if (!done) {
        undo.run();
      }
    }
  }

  /** Returns whether an object marked for deletion has nothing left to wait for. */
  private static boolean isReadyForRemoval(StoredResource resource, JsonObject object) {
    return ObjectMetadataAccessor.isBeingDeleted(object)
        && ObjectMetadataAccessor.finalizers(object).isEmpty()
        && ObjectMetadataAccessor.of(object).integer("deletionGracePeriodSeconds", 0) == 0
        && !resource.strategy().blocksDeletion(object);
  }

  private Attempt finishDeletion(
      ResourceCall call, Storage.Entry entry, JsonObject stored, JsonObject old) {
    if (call.options().dryRun()) {
      return new Attempt.Done(StorageCodec.withRevision(stored, entry.revision()), false);
    }
    return switch (storage.delete(entry.key(), entry.revision())) {
      case WriteResult.Written written -> {
        call.resource().strategy().release(null, old);
        yield new Attempt.Done(StorageCodec.withRevision(stored, written.revision()), true);
      }
      case WriteResult.Conflict conflict -> new Attempt.Retry(conflict.current());
    };
  }

  private static void checkPreconditions(ResourceCall call, JsonObject next, JsonObject old) {
    ResourceVersions.checkCurrent(call, next, old);
    String uid = ObjectMetadataAccessor.uid(next);
    if (!uid.isEmpty() && !uid.equals(ObjectMetadataAccessor.uid(old))) {
      throw ObjectDeleter.preconditionFailed(call, "UID", uid, ObjectMetadataAccessor.uid(old));
    }
  }

  private static void rejectIfInvalid(ResourceCall call, String name, List<FieldError> errors) {
    if (!errors.isEmpty()) {
      // The errors of an Event name the fields of the core group, in which it is stored.
      throw ApiErrors.invalid(
          call.resource().type().group(), call.type().kind(), name, new ArrayList<>(errors));
    }
  }

  private String generateName(String prefix) {
    String base =
        prefix.length() > GENERATED_PREFIX_MAX ? prefix.substring(0, GENERATED_PREFIX_MAX) : prefix;
    return base + RandomNameSuffix.next(random);
  }

  /** Generates a random version 4 UUID. */
  private String newUid() {
    byte[] bytes = new byte[16];
    random.nextBytes(bytes);
    bytes[6] = (byte) ((bytes[6] & 0x0f) | 0x40);
    bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80);
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new UUID(buffer.getLong(), buffer.getLong()).toString();
  }
}
