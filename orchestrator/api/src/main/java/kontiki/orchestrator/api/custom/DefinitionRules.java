package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.orchestrator.api.internal.GoUrl;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.api.value.Formats;
import kontiki.orchestrator.api.value.RegularExpressions;
import org.jspecify.annotations.Nullable;

/**
 * Validates the versions of a CustomResourceDefinition. Its names are validated by {@link
 * kontiki.orchestrator.api.validation.Validation}. Pure.
 */
public final class DefinitionRules {
  private static final String APPROVAL_ANNOTATION = "api-approved.kubernetes.io";

  /** The maximum total size of a CRD's patterns, in instructions; about 100 MB when compiled. */
  private static final long MAX_PATTERN_SIZE = 2_000_000;

  private DefinitionRules() {}

  /**
   * Returns the validation errors of a CRD.
   *
   * @param definition the CRD in canonical form, with the status that will be stored
   */
  public static List<FieldError> check(JsonObject definition) {
    return check(definition, error -> false);
  }

  /**
   * Returns the validation errors that an update adds to a CRD. Errors that the stored CRD already
   * has are tolerated in any version, so that stricter rules do not block other changes.
   */
  public static List<FieldError> checkUpdate(JsonObject definition, JsonObject old) {
    if (Objects.equals(definition.get("spec"), old.get("spec"))
        && approval(definition).equals(approval(old))) {
      return List.of();
    }
    if (check(definition).isEmpty()) {
      return List.of();
    }
    Set<FieldError> existing = new HashSet<>();
    check(
        old,
        error -> {
          existing.add(withoutPosition(error));
          return true;
        });
    return check(definition, error -> existing.contains(withoutPosition(error)));
  }

  /** Removes the version and list indexes from an error's path, because an update may move it. */
  private static FieldError withoutPosition(FieldError error) {
    String path =
        error
            .field()
            .replaceFirst("^spec\\.(versions\\[\\d+]\\.)?(schema\\.|validation\\.)?", "")
            .replaceAll("\\[\\d+]", "");
    return new FieldError(error.type(), path, error.value(), error.detail());
  }

  /** Returns whether validation refuses the CRD before it compiles anything. */
  public static boolean exceedsPatternLimit(JsonObject definition) {
    return patternSize(definition.get("spec")) > MAX_PATTERN_SIZE;
  }

  private static List<FieldError> check(JsonObject definition, Predicate<FieldError> tolerated) {
    if (exceedsPatternLimit(definition)) {
      return List.of(
          FieldError.forbidden(
              "spec.versions",
              "the patterns of all schemas compile to more than "
                  + MAX_PATTERN_SIZE
                  + " instructions: use fewer patterns or lower repeat counts"));
    }
    CrdErrors errors = new CrdErrors(tolerated);
    CrdVersionValidator.check(Definition.versions(definition), errors);
    if (definition.object("status") != null) {
      checkStoredVersions(definition, errors);
    }
    checkApproval(definition, errors);
    if (Boolean.TRUE.equals(definition.at("spec", "preserveUnknownFields"))) {
      errors.invalid(
          "spec.preserveUnknownFields",
          true,
          "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in"
              + " spec.versions[*].schema instead");
    }
    return errors.list();
  }

  private static void checkStoredVersions(JsonObject definition, CrdErrors errors) {
    String path = "status.storedVersions";
    List<String> stored = definition.objectOrEmpty("status").strings("storedVersions");
    if (stored.isEmpty()) {
      errors.invalid(path, null, "must have at least one stored version");
      return;
    }
    Set<String> unmatched = new HashSet<>(stored);
    for (JsonObject version : Definition.versions(definition)) {
      String name = version.string("name", "");
      if (!unmatched.remove(name) && version.bool("storage")) {
        errors.invalid(path, stored, "must have the storage version " + name);
      }
    }
    for (int i = 0; i < stored.size(); i++) {
      if (unmatched.contains(stored.get(i))) {
        errors.invalid(
            path + "[" + i + "]",
            stored.get(i),
            String.format(
                "missing from spec.versions; %1$s was previously a storage version, and must remain"
                    + " in spec.versions until a storage migration ensures no data remains"
                    + " persisted in %1$s and removes %1$s from status.storedVersions",
                stored.get(i)));
      }
    }
  }

  private static String approval(JsonObject definition) {
    return definition.stringOrEmpty("metadata", "annotations", APPROVAL_ANNOTATION);
  }

  private static void checkApproval(JsonObject definition, CrdErrors errors) {
    String group = "." + definition.stringOrEmpty("spec", "group");
    String approval = approval(definition);
    boolean isProtected = group.endsWith(".k8s.io") || group.endsWith(".kubernetes.io");
    if (!isProtected || approval.startsWith("unapproved")) {
      return;
    }
    if (!GoUrl.isValid(approval) || GoUrl.parse(approval).host().isEmpty()) {
      errors.invalidOrRequired(
          "metadata.annotations[" + APPROVAL_ANNOTATION + "]",
          approval,
          "protected groups must have approval annotation \""
              + APPROVAL_ANNOTATION
              + (approval.isEmpty()
                  ? "\""
                  : "\" with either a URL or a reason starting with \"unapproved\"")
              + ", see https://github.com/kubernetes/enhancements/pull/1111");
    }
  }

  private static long patternSize(@Nullable Object value) {
    long size = 0;
    if (value instanceof JsonObject object) {
      size += RegularExpressions.size(object.string("pattern", ""));
      for (int i = 0; i < object.size(); i++) {
        size += patternSize(object.valueAt(i));
      }
    } else if (value instanceof JsonArray list) {
      size += list.stream().mapToLong(DefinitionRules::patternSize).sum();
    }
    return size;
  }

  /**
   * Returns a warning for each format that a CRD starts to use and that is not validated.
   *
   * @param old the previous CRD, or null on create
   */
  public static List<String> warnings(JsonObject definition, @Nullable JsonObject old) {
    List<String> formats = unrecognizedFormats(definition);
    if (old != null && !formats.isEmpty()) {
      formats.removeAll(new HashSet<>(unrecognizedFormats(old)));
    }
    return formats.stream()
        .distinct()
        .map(format -> "unrecognized format " + Json.writeText(format))
        .toList();
  }

  private static List<String> unrecognizedFormats(JsonObject definition) {
    List<String> formats = new ArrayList<>();
    for (JsonObject root : CrdVersionValidator.schemas(Definition.versions(definition))) {
      NestedSchemas.visit(
          root,
          schema -> {
            String format = schema.string("format", "");
            if (!format.isEmpty() && !Formats.isKnown(schema.string("type", ""), format)) {
              formats.add(format);
            }
          });
    }
    return formats;
  }
}
