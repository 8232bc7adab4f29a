package kontiki.orchestrator.apiserver.registry;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.status.Failures;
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
  private static final Set<String> OWN_RULES =
      Set.of("binding", "finalize", "eviction", "ephemeralcontainers", "resize", "approval");

  private static final String NAME_LETTERS = "bcdfghjklmnpqrstvwxz2456789";
  private static final int NAME_SUFFIX = 5;
  private static final int GENERATED_PREFIX_MAX = 58;

  private final Storage storage;
  private final Admission admission;
  private final Gate gate;
  private final HeapRoom room;
  private final InstantSource clock;
  private final RandomGenerator random;

  public ObjectWriter(
      Storage storage,
      Admission admission,
      HeapRoom room,
      InstantSource clock,
      RandomGenerator random) {
    this.storage = storage;
    this.admission = admission;
    this.gate = new Gate(admission);
    this.room = room;
    this.clock = clock;
    this.random = random;
  }

  InstantSource clock() {
    return clock;
  }

  Gate gate() {
    return gate;
  }

  /** The result of a write: the stored object, and whether it was created. */
  public record Written(JsonObject object, boolean created) {}

  /**
   * Stores a new object.
   *
   * @param object in the call's version; modified by this method
   */
  public JsonObject create(Call call, JsonObject object) {
    JsonObject metadata = ObjectMeta.of(object);
    String prefix = metadata.string("generateName", "");
    boolean generate = ObjectMeta.name(object).isEmpty() && !prefix.isEmpty();
    for (int attempt = 1; ; attempt++) {
      if (generate) {
        metadata.put("name", generateName(prefix));
      }
      JsonObject created = tryCreate(call.named(ObjectMeta.name(object)), object.deepCopy());
      if (created != null) {
        return created;
      }
      String name = ObjectMeta.name(object);
      if (!generate) {
        throw Failures.alreadyExists(call.type().group(), call.type().plural(), name);
      }
      if (attempt == NAME_ATTEMPTS) {
        throw Failures.generateNameConflict(call.type().group(), call.type().plural(), name);
      }
    }
  }

  /** Returns the stored object, or null if its name is taken. */
  private @Nullable JsonObject tryCreate(Call call, JsonObject object) {
    room.enter();
    StoredResource resource = call.resource();
    Strategy strategy = resource.strategy();
    Instant now = clock.instant();
    boolean isVersioned = !ObjectMeta.resourceVersion(object).isEmpty();
    Forms.prepare(call, object);
    ObjectMeta.fillForCreate(object, newUid(), Timestamps.seconds(now));
    admission.admit(new AdmissionRequest(AdmissionRequest.Operation.CREATE, call, object, null));
    JsonObject stored = Conversion.convert(object, resource.type());
    StatusRules.clearForCreate(call.type(), stored);
    strategy.prepareForCreate(stored, now);
    strategy.recordCreator(stored, call.user());
    if (strategy.hasGeneration()) {
      ObjectMeta.of(stored).put("generation", 1L);
    }
    stored = Forms.normalize(resource.type(), stored);
    Ownership.recordWrite(call, stored, null, now);
    List<FieldError> errors = Forms.violations(call, stored, null);
    errors.addAll(strategy.validate(stored));
    refuse(call, ObjectMeta.name(stored), errors);
    admission.validate(new AdmissionRequest(AdmissionRequest.Operation.CREATE, call, stored, null));
    Forms.warnings(call, stored, null).forEach(call::warn);
    if (isVersioned && !call.options().dryRun()) {
      throw Failures.badRequest("resourceVersion should not be set on objects to be created");
    }
    Runnable undo = strategy.claim(stored, null, call.options().dryRun());
    boolean done = false;
    try {
      JsonObject result = store(call, stored, strategy.ttlSeconds());
      done = result != null && !call.options().dryRun();
      return result == null ? null : Conversion.convert(result, call.type());
    } finally {
      if (!done) {
        undo.run();
      }
    }
  }

  private @Nullable JsonObject store(Call call, JsonObject object, int ttlSeconds) {
    if (call.options().dryRun()) {
      return storage.get(call.key()).entry() == null ? object : null;
    }
    byte[] bytes = StoredForm.encode(object);
    return switch (storage.create(call.key(), bytes, ttlSeconds)) {
      case WriteResult.Written written -> StoredForm.withRevision(object, written.revision());
      case WriteResult.Conflict conflict -> null;
    };
  }

  /** Replaces an object, or creates it if its kind allows create on update. */
  public Written update(Call call, JsonObject object) {
    String version = ObjectMeta.resourceVersion(object);
    boolean isBlind = version.isEmpty() || version.equals("0");
    JsonObject changed =
        change(
            call,
            null,
            old -> {
              if (isBlind && call.resource().strategy().needsVersion()) {
                throw withoutVersion(call);
              }
              return object.deepCopy();
            });
    if (changed != null) {
      return new Written(changed, false);
    }
    boolean creates = call.resource().strategy().createsOnUpdate() && call.subresource().isEmpty();
    if (!creates) {
      throw call.resource().notFound(call.name());
    }
    if (!ObjectMeta.uid(object).isEmpty()) {
      throw uidMismatch(call, ObjectMeta.uid(object), "");
    }
    return new Written(create(call.ofMissing(), object), true);
  }

  private static StatusException withoutVersion(Call call) {
    return Failures.invalid(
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
   * @param precondition checks the stored object and throws if it fails; null for none
   * @param change receives a private copy in the call's version and returns an object in the same
   *     version
   * @return the updated object, or null if it does not exist
   */
  public @Nullable JsonObject change(
      Call call, @Nullable Consumer<JsonObject> precondition, UnaryOperator<JsonObject> change) {
    CachedObject cached = call.resource().cache().get(call.key());
    boolean fresh = cached == null;
    Storage.Entry entry = cached == null ? storage.get(call.key()).entry() : cached.stored();
    for (int attempt = 0; entry != null && attempt < CHANGE_ATTEMPTS; attempt++) {
      JsonObject old = Conversion.convert(StoredForm.decode(entry), call.resource().type());
      Attempt outcome;
      try {
        if (precondition != null) {
          precondition.accept(old);
        }
        outcome = tryChange(call, entry, old, change);
      } catch (StatusException e) {
        // The cached object may be stale, so fail only on data read from the datastore.
        if (fresh) {
          throw e;
        }
        outcome = new Attempt.Retry(storage.get(call.key()).entry());
      }
      switch (outcome) {
        case Attempt.Done done -> {
          return Conversion.convert(done.object(), call.type());
        }
        case Attempt.Retry retry -> {
          entry = retry.current();
          fresh = true;
        }
      }
    }
    if (entry != null) {
      throw call.resource().modified(call.name());
    }
    return null;
  }

  private sealed interface Attempt {
    record Done(JsonObject object) implements Attempt {}

    record Retry(Storage.@Nullable Entry current) implements Attempt {}
  }

  private Attempt tryChange(
      Call call, Storage.Entry entry, JsonObject old, UnaryOperator<JsonObject> change) {
    StoredResource resource = call.resource();
    JsonObject next = change.apply(Conversion.convert(old.deepCopy(), call.type()));
    checkPreconditions(call, next, old);
    Forms.prepare(call, next);
    ObjectMeta.keepForUpdate(next, old);
    next = gate.admitChange(call, next, old);
    JsonObject stored = Conversion.convert(next, resource.type());
    stored = prepareForUpdate(call, stored, old);
    stored = Forms.normalize(resource.type(), stored);
    Ownership.recordWrite(call, stored, old, clock.instant());
    List<FieldError> errors = Forms.violations(call, stored, old);
    errors.addAll(PartRules.validate(call.subresource(), stored, old));
    if (!call.subresource().equals("status") && !OWN_RULES.contains(call.subresource())) {
      errors.addAll(resource.strategy().validateUpdate(stored, old));
    }
    refuse(call, call.name(), errors);
    gate.validateChange(call, stored, old);
    Forms.warnings(call, stored, old).forEach(call::warn);
    if (isGone(resource, stored)) {
      return finishDeletion(call, entry, stored, old);
    }
    return replace(call, entry, stored, old);
  }

  private JsonObject prepareForUpdate(Call call, JsonObject next, JsonObject old) {
    StoredResource resource = call.resource();
    Strategy strategy = resource.strategy();
    if (call.subresource().equals("status")) {
      JsonObject merged = StatusRules.statusOnly(resource.type(), next, old);
      strategy.prepareForStatusUpdate(merged, old, clock.instant());
      return merged;
    }
    if (OWN_RULES.contains(call.subresource())) {
      JsonObject changed = PartRules.keepRest(call.subresource(), next, old);
      if (strategy.hasGeneration() && PartRules.changesSpec(call.subresource())) {
        ObjectMeta.countGeneration(call.type(), changed, old, List.of());
      }
      return changed;
    }
    StatusRules.keepStatus(call.type(), next, old);
    strategy.prepareForUpdate(next, old);
    if (strategy.hasGeneration()) {
      ObjectMeta.countGeneration(call.type(), next, old, strategy.countedMetadata());
    }
    return next;
  }

  private Attempt replace(Call call, Storage.Entry entry, JsonObject stored, JsonObject old) {
    Strategy strategy = call.resource().strategy();
    boolean dryRun = call.options().dryRun();
    Runnable undo = strategy.claim(stored, old, dryRun);
    boolean done = false;
    try {
      byte[] bytes = StoredForm.encode(stored);
      if (Arrays.equals(bytes, entry.value()) && storage.isCurrent(entry.key())) {
        done = !dryRun;
        return new Attempt.Done(StoredForm.withRevision(stored, entry.revision()));
      }
      if (dryRun) {
        return new Attempt.Done(StoredForm.withRevision(stored, entry.revision()));
      }
      return switch (storage.replace(entry.key(), bytes, entry.revision(), strategy.ttlSeconds())) {
        case WriteResult.Written written -> {
          done = true;
          strategy.release(stored, old);
          yield new Attempt.Done(StoredForm.withRevision(stored, written.revision()));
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
  private static boolean isGone(StoredResource resource, JsonObject object) {
    return ObjectMeta.isBeingDeleted(object)
        && ObjectMeta.finalizers(object).isEmpty()
        && ObjectMeta.of(object).integer("deletionGracePeriodSeconds", 0) == 0
        && !resource.strategy().holdsDeletion(object);
  }

  private Attempt finishDeletion(
      Call call, Storage.Entry entry, JsonObject stored, JsonObject old) {
    if (call.options().dryRun()) {
      return new Attempt.Done(StoredForm.withRevision(stored, entry.revision()));
    }
    return switch (storage.delete(entry.key(), entry.revision())) {
      case WriteResult.Written written -> {
        call.resource().strategy().release(null, old);
        yield new Attempt.Done(StoredForm.withRevision(stored, written.revision()));
      }
      case WriteResult.Conflict conflict -> new Attempt.Retry(conflict.current());
    };
  }

  private static void checkPreconditions(Call call, JsonObject next, JsonObject old) {
    String wanted = ObjectMeta.resourceVersion(next);
    if (!wanted.isEmpty()
        && !wanted.equals("0")
        && !wanted.equals(ObjectMeta.resourceVersion(old))) {
      throw call.resource().modified(call.name());
    }
    String uid = ObjectMeta.uid(next);
    if (!uid.isEmpty() && !uid.equals(ObjectMeta.uid(old))) {
      throw uidMismatch(call, uid, ObjectMeta.uid(old));
    }
  }

  private static StatusException uidMismatch(Call call, String wanted, String found) {
    return Failures.conflict(
        call.type().group(),
        call.type().plural(),
        call.name(),
        "Precondition failed: UID in precondition: " + wanted + ", UID in object meta: " + found);
  }

  private static void refuse(Call call, String name, List<FieldError> errors) {
    if (!errors.isEmpty()) {
      throw Failures.invalid(
          call.type().group(), call.type().kind(), name, new ArrayList<>(errors));
    }
  }

  private String generateName(String prefix) {
    String base =
        prefix.length() > GENERATED_PREFIX_MAX ? prefix.substring(0, GENERATED_PREFIX_MAX) : prefix;
    StringBuilder name = new StringBuilder(base);
    for (int i = 0; i < NAME_SUFFIX; i++) {
      name.append(NAME_LETTERS.charAt(random.nextInt(NAME_LETTERS.length())));
    }
    return name.toString();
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
