package kontiki.orchestrator.apiserver.registry;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.patch.JsonPatch;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.patch.PatchException;
import kontiki.orchestrator.api.patch.StrategicMergePatch;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.limits.RequestMemoryBudget;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Applies patches of every type to objects. Thread-safe. */
public final class ObjectPatcher {
  static final String JSON_PATCH = "application/json-patch+json";
  static final String MERGE_PATCH = "application/merge-patch+json";
  static final String STRATEGIC_PATCH = "application/strategic-merge-patch+json";
  public static final String APPLY_PATCH = "application/apply-patch+yaml";

  private final ObjectWriter writer;

  ObjectPatcher(ObjectWriter writer) {
    this.writer = writer;
  }

  /**
   * @param mediaType the patch's media type, without parameters
   */
  public ObjectWriter.Written patch(ResourceCall call, String mediaType, byte[] body) {
    if (mediaType.equals(APPLY_PATCH)) {
      return new ApplyPatcher(writer).apply(call, body);
    }
    List<String> duplicates = new ArrayList<>();
    UnaryOperator<JsonObject> change =
        operator(
            call,
            mediaType,
            body,
            call.type().builtin() ? BuiltinSchemas.of(call.type()) : null,
            duplicates);
    JsonObject changed =
        writer.updateExisting(
            call,
            old -> {
              JsonObject patched =
                  ObjectPruningAndDefaulting.normalizePatched(
                      call, apply(call, change, old), duplicates, body);
              checkIdentity(call, patched, old);
              return patched;
            });

    return new ObjectWriter.Written(changed, false);
  }

  /** Rejects a patch that changes the name, namespace or UID. */
  static void checkIdentity(ResourceCall call, JsonObject patched, JsonObject old) {
    call.checkNamespace(patched);
    call.requireName(patched);
    String uid = ObjectMetadataAccessor.uid(patched);
    if (!uid.isEmpty() && !uid.equals(ObjectMetadataAccessor.uid(old))) {
      ResourceVersions.checkCurrent(call, patched, old);
      throw ApiErrors.invalid(
          call.type().group(),
          call.type().kind(),
          call.name(),
          List.of(FieldError.invalid("metadata.uid", uid, "field is immutable")));
    }
  }

  /** Applies a JSON, merge or strategic merge patch to an object that is not itself stored. */
  public static JsonObject patchInMemory(
      ResourceCall call, String mediaType, byte[] body, JsonObject object, StructType struct) {
    JsonObject patched =
        apply(call, operator(call, mediaType, body, struct, new ArrayList<>()), object);
    try {
      return TypedReader.read(struct, patched);
    } catch (TypeMismatchException e) {
      throw ObjectPruningAndDefaulting.invalidPatch(body, e);
    }
  }

  private static UnaryOperator<JsonObject> operator(
      ResourceCall call,
      String mediaType,
      byte[] body,
      @Nullable StructType struct,
      List<String> duplicates) {
    return switch (mediaType) {
      case JSON_PATCH -> {
        Object patch = ObjectPruningAndDefaulting.parseJson(body, duplicates);
        // Its copy operations can make a large object out of a small patch.
        yield old ->
            RequestMemoryBudget.reserveTree(
                JsonPatch.apply(old, patch, RequestMemoryBudget.copyReserver()));
      }
      case MERGE_PATCH -> {
        JsonObject patch = asObject(ObjectPruningAndDefaulting.parseJson(body, duplicates));
        yield old -> MergePatch.apply(old, patch);
      }
      case STRATEGIC_PATCH -> {
        if (struct == null) {
          throw unsupported(call);
        }
        Object parsed = ObjectPruningAndDefaulting.parseJson(body, duplicates);
        JsonObject patch = parsed == null ? new JsonObject() : asObject(wholeNumbers(parsed));
        yield old -> StrategicMergePatch.apply(struct, old, patch);
      }
      default -> throw unsupported(call);
    };
  }

  private static JsonObject apply(
      ResourceCall call, UnaryOperator<JsonObject> change, JsonObject old) {
    try {
      return change.apply(old);
    } catch (PatchException e) {
      throw toStatusException(call, e);
    }
  }

  private static StatusException toStatusException(ResourceCall call, PatchException failure) {
    if (failure.isFailedMerge()) {
      return ApiErrors.unclassified(String.valueOf(failure.getMessage()));
    }
    return switch (failure.reason()) {
      case MALFORMED -> ApiErrors.badRequest(String.valueOf(failure.getMessage()));
      case INAPPLICABLE ->
          new StatusException(
              422,
              "Invalid",
              "the server rejected our request due to an error in our request: "
                  + failure.getMessage(),
              JsonObject.of("kind", call.type().kind(), "name", call.name()));
    };
  }

  /**
   * Converts numbers such as 2.0 to integers, in place. Only strategic merge patches allow them.
   */
  private static @Nullable Object wholeNumbers(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      for (int i = 0; i < object.size(); i++) {
        object.setValueAt(i, wholeNumbers(object.valueAt(i)));
      }
    } else if (value instanceof JsonArray items) {
      items.forEach(ObjectPatcher::wholeNumbers);
    } else if (value instanceof Double real && real == (double) real.longValue()) {
      return real.longValue();
    }
    return value;
  }

  private static JsonObject asObject(@Nullable Object patch) {
    if (patch instanceof JsonObject object) {
      return object;
    }
    throw ApiErrors.badRequest("the patch must be an object, got " + Json.kindOf(patch));
  }

  private static StatusException unsupported(ResourceCall call) {
    return ApiErrors.unsupportedMediaType(
        call.type().builtin()
            ? JSON_PATCH + ", " + MERGE_PATCH + ", " + STRATEGIC_PATCH + ", " + APPLY_PATCH
            : JSON_PATCH + ", " + MERGE_PATCH + ", " + APPLY_PATCH);
  }
}
