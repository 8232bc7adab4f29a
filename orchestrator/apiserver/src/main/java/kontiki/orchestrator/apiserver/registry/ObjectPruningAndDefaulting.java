package kontiki.orchestrator.apiserver.registry;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.apply.ItemKeys;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.custom.DefinitionRules;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.validation.Validation;
import kontiki.orchestrator.api.validation.Warnings;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/** Applies schemas to objects: unknown fields, types, defaults and canonical form. Pure. */
public final class ObjectPruningAndDefaulting {
  /** The maximum number of unknown and duplicate fields reported to the client. */
  static final int MAX_REPORTED_FIELDS = 64;

  private static final int MAX_REPORTED_PATH_CHARS = 4 << 10;

  private ObjectPruningAndDefaulting() {}

  /**
   * Returns a client's object in canonical form, with defaults. Unknown and duplicate fields cause
   * an error or a warning, or are dropped silently, depending on fieldValidation.
   *
   * @param duplicates a message for each duplicate field in the client's document
   */
  public static JsonObject normalizeInput(
      ResourceCall call, JsonObject object, List<String> duplicates) {
    try {
      return normalizeAndReport(call, object, duplicates);
    } catch (TypeMismatchException e) {
      throw ApiErrors.badRequest(cannotHandle(call.type()) + e.getMessage());
    }
  }

  /** Like {@link #normalizeInput} for a patched object, but reports type errors on the patch. */
  static JsonObject normalizePatched(
      ResourceCall call, JsonObject object, List<String> duplicates, byte[] patch) {
    try {
      return normalizeAndReport(call, object, duplicates);
    } catch (TypeMismatchException e) {
      throw invalidPatch(patch, e);
    }
  }

  /** Returns the error for a patch that gives a field a value of the wrong type. */
  static StatusException invalidPatch(byte[] patch, TypeMismatchException cause) {
    String text = new String(patch, StandardCharsets.UTF_8);
    return ApiErrors.invalid(
        "", "", "", List.of(FieldError.invalid("patch", text, cause.conversion())));
  }

  private static JsonObject normalizeAndReport(
      ResourceCall call, JsonObject object, List<String> duplicates) {
    object.put("apiVersion", call.type().apiVersion());
    object.put("kind", call.type().kind());
    JsonArray managedFields = object.listAt("metadata", "managedFields");
    if (managedFields != null && managedFields.isEmpty()) {
      // Both [] and [{}] reset the managers, but only the latter survives in canonical form.
      managedFields.append(new JsonObject());
    }
    ObjectSchema schema = ObjectSchema.of(call.type());
    List<String> unknown = new ArrayList<>();
    JsonObject canonical = schema.read(object, field -> addFieldMessage(unknown, "unknown", field));
    report(call, problems(call, unknown, duplicates));
    removeDuplicateOwners(call, canonical);
    return schema.complete(canonical);
  }

  /** Removes owner references that equal an earlier one, with a warning. */
  private static void removeDuplicateOwners(ResourceCall call, JsonObject object) {
    JsonObject metadata = object.objectOrEmpty("metadata");
    Set<JsonObject> distinct = new LinkedHashSet<>();
    List<String> uids = new ArrayList<>();
    for (JsonObject owner : metadata.objects("ownerReferences")) {
      if (!distinct.add(owner)) {
        uids.add(owner.string("uid", ""));
      }
    }
    if (!uids.isEmpty()) {
      metadata.put("ownerReferences", JsonArray.copyOf(List.copyOf(distinct)));
      call.warn(
          ".metadata.ownerReferences contains duplicate entries; API server dedups owner references"
              + " in 1.20+, and may reject such requests as early as 1.24; please fix your"
              + " requests; duplicate UID(s) observed: "
              + String.join(", ", uids));
    }
  }

  /**
   * Orders the messages as Kubernetes does: duplicates first for custom resources; otherwise last,
   * omitting fields that are also unknown.
   */
  private static List<String> problems(
      ResourceCall call, List<String> unknown, List<String> duplicates) {
    boolean custom = call.type().custom() != null;
    List<String> problems = new ArrayList<>(custom ? duplicates : unknown);
    problems.addAll(custom ? unknown : duplicates);
    if (!custom) {
      unknown.forEach(each -> problems.remove(each.replaceFirst("unknown", "duplicate")));
    }
    return problems;
  }

  /**
   * Checks an apply configuration, which is a partial object. Unknown fields and list items without
   * a unique key cannot be owned, so they are rejected regardless of fieldValidation.
   *
   * @param duplicates a message for each duplicate field in the client's document
   */
  static void checkApplied(ResourceCall call, JsonObject config, List<String> duplicates) {
    List<String> errors = new ArrayList<>();
    try {
      ObjectSchema.of(call.type())
          .read(config, field -> errors.add("." + field + ": field not declared in schema"));
    } catch (TypeMismatchException e) {
      errors.add(e.getMessage());
    }
    errors.addAll(ItemKeys.problems(ObjectSchema.of(call.type()).shape(), config));
    if (!errors.isEmpty()) {
      throw ApiErrors.unclassified(
          "failed to create typed patch object ("
              + (call.type().namespaced() ? call.namespace() : "")
              + "/"
              + call.name()
              + "; "
              + call.type().group()
              + "/"
              + call.type().version()
              + ", Kind="
              + call.type().kind()
              + "): "
              + (errors.size() == 1 ? "" : "errors:\n  ")
              + String.join("\n  ", errors));
    }
    if (!duplicates.isEmpty()
        && call.options().fieldValidation() == WriteOptions.FieldValidation.STRICT) {
      throw ApiErrors.badRequest(
          "error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:\n  "
              + String.join("\n  ", duplicates));
    }
    report(call, duplicates);
  }

  /** Returns the object in canonical form, with defaults. */
  static JsonObject normalizeWithDefaults(ResourceType type, JsonObject object) {
    return ObjectSchema.of(type).complete(normalize(type, object));
  }

  /** Parses a client's JSON document, and adds a message for each duplicate field. */
  public static @Nullable Object parseJson(byte[] body, List<String> duplicates) {
    return Json.parse(
        body, JsonLimits.REQUEST, field -> addFieldMessage(duplicates, "duplicate", field));
  }

  /** Each path repeats the keys above it, so all paths together can be far larger than the body. */
  private static void addFieldMessage(List<String> messages, String problem, String field) {
    if (messages.size() < MAX_REPORTED_FIELDS) {
      String path = field.substring(0, Math.min(field.length(), MAX_REPORTED_PATH_CHARS));
      messages.add(problem + " field \"" + path + "\"");
    }
  }

  private static void report(ResourceCall call, List<String> problems) {
    List<String> reported = problems.subList(0, Math.min(problems.size(), MAX_REPORTED_FIELDS));
    if (reported.isEmpty()) {
      return;
    }
    switch (call.options().fieldValidation()) {
      case IGNORE -> {
        // Nothing to report.
      }
      case WARN -> reported.forEach(call::warn);
      case STRICT ->
          throw ApiErrors.badRequest(
              cannotHandle(call.type()) + "strict decoding error: " + String.join(", ", reported));
    }
  }

  private static String cannotHandle(ResourceType type) {
    return "%s in version \"%s\" cannot be handled as a %s: "
        .formatted(type.kind(), type.version(), type.kind());
  }

  /** Sets the object's apiVersion, kind and namespace from the call. */
  static void setTypeAndNamespace(ResourceCall call, JsonObject object) {
    object.put("apiVersion", call.type().apiVersion());
    object.put("kind", call.type().kind());
    JsonObject metadata = ObjectMetadataAccessor.of(object);
    if (call.type().namespaced()) {
      metadata.put("namespace", call.namespace());
    } else {
      metadata.remove("namespace");
    }
  }

  /** Returns the object in the canonical form used for storage. */
  static JsonObject normalize(ResourceType type, JsonObject object) {
    try {
      return ObjectSchema.of(type).read(object, field -> {});
    } catch (TypeMismatchException e) {
      throw ApiErrors.badRequest(cannotHandle(type) + e.getMessage());
    }
  }

  /**
   * Validates an object beyond its types: first its metadata, then a custom resource against the
   * schema of the request's version, or a built-in kind against the Kubernetes rules. Checks that
   * need more than the object belong to its strategy. Subresources of built-in kinds have their own
   * rules.
   *
   * @param old null for a new object
   */
  static List<FieldError> validate(ResourceCall call, JsonObject stored, @Nullable JsonObject old) {
    ResourceType requested = call.type();
    if (requested.builtin() && requested.group().equals("events.k8s.io")) {
      // These are stored as core Events, but have stricter rules.
      return validate(
          call,
          requested,
          ObjectConverter.convert(stored, requested),
          old == null ? null : ObjectConverter.convert(old, requested));
    }
    return validate(call, call.resource().type(), stored, old);
  }

  private static List<FieldError> validate(
      ResourceCall call, ResourceType type, JsonObject stored, @Nullable JsonObject old) {
    List<FieldError> errors = new ArrayList<>(Validation.metadata(type, stored, old));
    CustomVersion custom = call.type().custom();
    if (custom != null) {
      JsonObject before = old == null ? null : ObjectConverter.convert(old, call.type());
      errors.addAll(
          custom.validate(ObjectConverter.convert(stored, call.type()), before, call::warn));
    } else if (call.subresource().isEmpty() || call.subresource().equals("scale")) {
      StructType shape = ObjectSchema.of(type).shape();
      errors.addAll(
          old == null ? Validation.create(shape, stored) : Validation.update(shape, stored, old));
    } else if (call.subresource().equals("status") && old != null) {
      errors.addAll(Validation.status(ObjectSchema.of(type).shape(), stored, old));
    }
    return errors;
  }

  /** Returns the warnings for an object being written. {@code old} is null for a new object. */
  static List<String> warnings(ResourceCall call, JsonObject stored, @Nullable JsonObject old) {
    CustomVersion custom = call.type().custom();
    if (custom != null) {
      return custom.warnings(stored, old);
    }
    if (call.resource().strategy() instanceof CrdStrategy) {
      return DefinitionRules.warnings(stored, old);
    }
    ResourceType type = call.resource().type();
    StructType shape = ObjectSchema.of(type).shape();
    return type.builtin() && call.subresource().isEmpty()
        ? Warnings.of(shape, stored, old)
        : List.of();
  }
}
