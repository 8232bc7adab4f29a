package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter;
import kontiki.orchestrator.apiserver.limits.NamespaceLimiter.Permit;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.Storage;
import kontiki.orchestrator.apiserver.storage.Storage.WriteResult;
import kontiki.orchestrator.apiserver.storage.UndecodableValueException;

/**
 * Deletes objects of any kind. An object with a grace period, finalizers or another reason to wait
 * is marked for deletion and removed later; any other is removed immediately. Thread-safe: the
 * datastore resolves races.
 */
public final class ObjectDeleter {
  /** Blocks deletion until all dependents with blockOwnerDeletion are gone. */
  private static final String FOREGROUND_FINALIZER = "foregroundDeletion";

  /** Blocks deletion until all dependents have been orphaned. */
  private static final String ORPHAN_FINALIZER = "orphan";

  private final Storage storage;
  private final AdmissionChain admission;
  private final RequestMemoryBudget memory;
  private final NamespaceLimiter limiter;
  private final InstantSource clock;

  public ObjectDeleter(
      Storage storage,
      AdmissionChain admission,
      RequestMemoryBudget memory,
      NamespaceLimiter limiter,
      InstantSource clock) {
    this.memory = memory;
    this.limiter = limiter;
    this.storage = storage;
    this.admission = admission;
    this.clock = clock;
  }

  /** The current or last state of a deleted object, and whether it was removed from storage. */
  public record Deletion(JsonObject object, boolean removed) {}

  /** Starts from the cached object, and reads the datastore only if nothing is written. */
  public Deletion delete(ResourceCall call, DeleteOptions options) {
    try (var _ = memory.reserveDeletion(call)) {
      return deleteWithRetries(call, options);
    }
  }

  private Deletion deleteWithRetries(ResourceCall call, DeleteOptions options) {
    CachedObject cached = call.cachedForWrite();
    Storage.Entry entry = cached == null ? storage.get(call.key()).entry() : cached.stored();
    for (int attempt = 0; attempt < ObjectWriter.CHANGE_ATTEMPTS; attempt++) {
      if (entry == null) {
        throw call.notFound();
      }
      boolean mayBeStale = cached != null && attempt == 0;
      JsonObject old = ObjectConverter.convert(StorageCodec.decode(entry), call.resource().type());
      Deletion planned;
      try {
        admit(call, options, old);
        planned = plan(call, options, old);
      } catch (StatusException e) {
        Storage.Entry current = mayBeStale ? storage.get(call.key()).entry() : entry;
        if (entry.hasRevisionOf(current)) {
          throw e;
        }
        entry = current;
        continue;
      }
      if (call.options().dryRun()) {
        return new Deletion(
            ObjectConverter.convert(planned.object(), call.type()), planned.removed());
      }
      switch (write(call, planned, entry, ObjectMetadataAccessor.isBeingDeleted(old), mayBeStale)) {
        case WriteResult.Written written -> {
          if (planned.removed()) {
            call.resource().strategy().release(null, old);
          }
          JsonObject object = StorageCodec.withRevision(planned.object(), written.revision());
          return new Deletion(ObjectConverter.convert(object, call.type()), planned.removed());
        }
        case WriteResult.Conflict conflict -> entry = conflict.current();
      }
    }
    throw call.modified();
  }

  private void admit(ResourceCall call, DeleteOptions options, JsonObject old) {
    checkPreconditions(call, options, old);
    AdmissionRequest request =
        new AdmissionRequest(AdmissionRequest.Operation.DELETE, call, null, old);
    admission.admit(request);
    admission.validate(request);
  }

  /** An object that is already marked for deletion keeps its revision. */
  private WriteResult write(
      ResourceCall call,
      Deletion planned,
      Storage.Entry entry,
      boolean isMarked,
      boolean mayBeStale) {
    if (planned.removed()) {
      return storage.delete(entry.key(), entry.revision());
    }
    byte[] bytes = StorageCodec.encode(planned.object());
    if (!Arrays.equals(bytes, entry.value())) {
      try (Permit permit = limiter.admitDeletionMark(call, bytes, isMarked)) {
        return permit.record(storage.replace(entry.key(), bytes, entry.revision(), Storage.NO_TTL));
      }
    }
    Storage.Entry current = mayBeStale ? storage.get(entry.key()).entry() : entry;
    return entry.hasRevisionOf(current)
        ? new WriteResult.Written(entry.revision())
        : new WriteResult.Conflict(current);
  }

  /** Removes an object that cannot be read, without admission or finalizers. Refuses any other. */
  public void deleteUndecodable(ResourceCall call) {
    long revision = undecodableRevision(call);
    if (!call.options().dryRun()
        && storage.delete(call.key(), revision) instanceof WriteResult.Conflict) {
      throw call.modified();
    }
  }

  private long undecodableRevision(ResourceCall call) {
    try {
      Storage.Entry entry = storage.get(call.key()).entry();
      if (entry == null) {
        throw call.notFound();
      }
      var _ = CachedObject.of(entry, call.resource().cache().index());
    } catch (UndecodableValueException e) {
      return e.revision();
    }
    throw ApiErrors.conflict(
        call.type().group(),
        call.type().plural(),
        call.name(),
        "unsafe deletion is not allowed because the object is decodable from storage");
  }

  /** Deletes an object, unless it has already been deleted. */
  public void deleteIfPresent(ResourceCall call, DeleteOptions options) {
    try {
      delete(call, options);
    } catch (StatusException e) {
      if (e.code() != 404) {
        throw e;
      }
    }
  }

  /** Decides whether the object is removed immediately, and what its last or next state is. */
  private Deletion plan(ResourceCall call, DeleteOptions options, JsonObject old) {
    ResourceStrategy strategy = call.resource().strategy();
    Instant now = clock.instant();
    JsonObject next = old.deepCopy();
    JsonObject metadata = ObjectMetadataAccessor.of(next);
    long grace = strategy.gracePeriodSeconds(next, options.gracePeriodSeconds());
    if (strategy.supportsGarbageCollection()) {
      setFinalizers(metadata, options.propagation(), strategy);
    }
    boolean blocked =
        !ObjectMetadataAccessor.finalizers(next).isEmpty() || strategy.blocksDeletion(next);
    if (ObjectMetadataAccessor.isBeingDeleted(old)) {
      long oldGrace = metadata.integer("deletionGracePeriodSeconds", 0);
      // The grace period can only be shortened, and is measured from the first deletion.
      long newGrace = options.gracePeriodSeconds() == null ? oldGrace : Math.min(grace, oldGrace);
      Instant deadline = Timestamps.parse(metadata.string("deletionTimestamp", ""));
      if (newGrace < oldGrace && deadline != null) {
        Instant shortened = deadline.minusSeconds(oldGrace - newGrace);
        boolean overdue = shortened.isBefore(now);
        metadata.put("deletionGracePeriodSeconds", overdue ? Math.min(newGrace, 1) : newGrace);
        metadata.put("deletionTimestamp", Timestamps.seconds(overdue ? now : shortened));
      }
      return new Deletion(next, !blocked && newGrace == 0);
    }
    boolean remove = !blocked && grace == 0;
    if (remove && !DeletionRules.isGraceful(call.type())) {
      return new Deletion(old, true);
    }
    metadata.put("deletionTimestamp", Timestamps.seconds(now.plusSeconds(grace)));
    metadata.put("deletionGracePeriodSeconds", grace);
    if (strategy.hasGeneration()) {
      metadata.put("generation", metadata.integer("generation", 0) + 1);
    }
    strategy.prepareForDelete(next);
    return new Deletion(ObjectPruningAndDefaulting.normalize(call.resource().type(), next), remove);
  }

  private static void setFinalizers(
      JsonObject metadata, DeleteOptions.Propagation propagation, ResourceStrategy strategy) {
    List<String> finalizers = new ArrayList<>(metadata.strings("finalizers"));
    switch (propagation) {
      case FOREGROUND -> {
        finalizers.remove(ORPHAN_FINALIZER);
        add(finalizers, FOREGROUND_FINALIZER);
      }
      case ORPHAN -> {
        finalizers.remove(FOREGROUND_FINALIZER);
        add(finalizers, ORPHAN_FINALIZER);
      }
      case BACKGROUND, LEGACY_BACKGROUND -> {
        finalizers.remove(FOREGROUND_FINALIZER);
        finalizers.remove(ORPHAN_FINALIZER);
      }
      case DEFAULT -> {
        if (strategy.orphansByDefault() && !finalizers.contains(FOREGROUND_FINALIZER)) {
          add(finalizers, ORPHAN_FINALIZER);
        }
      }
    }
    metadata.putOrRemove("finalizers", finalizers.isEmpty() ? null : finalizers);
  }

  private static void add(List<String> finalizers, String finalizer) {
    if (!finalizers.contains(finalizer)) {
      finalizers.add(finalizer);
    }
  }

  private static void checkPreconditions(ResourceCall call, DeleteOptions options, JsonObject old) {
    String uid = options.uid();
    if (uid != null && !uid.equals(ObjectMetadataAccessor.uid(old))) {
      throw preconditionFailed(call, "UID", uid, ObjectMetadataAccessor.uid(old));
    }
    String version = options.resourceVersion();
    if (version != null && !version.equals(ObjectMetadataAccessor.resourceVersion(old))) {
      throw preconditionFailed(
          call, "ResourceVersion", version, ObjectMetadataAccessor.resourceVersion(old));
    }
  }

  static StatusException preconditionFailed(
      ResourceCall call, String field, String expected, String actual) {
    return ApiErrors.conflict(
        call.type().group(),
        call.type().plural(),
        call.name(),
        "Precondition failed: %s in precondition: %s, %s in object meta: %s"
            .formatted(field, expected, field, actual));
  }
}
