package kontiki.orchestrator.api.custom;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.validation.FieldError;
import org.jspecify.annotations.Nullable;

/**
 * Collects the validation errors of a CRD. Tolerated errors are dropped at once, so they do not
 * hide the checks that run only if the earlier ones have passed. Not thread-safe.
 */
final class CrdErrors {
  private final List<FieldError> errors = new ArrayList<>();
  private final Predicate<FieldError> tolerated;

  CrdErrors(Predicate<FieldError> tolerated) {
    this.tolerated = tolerated;
  }

  /** Returns an empty collector that tolerates the same errors. */
  CrdErrors fork() {
    return new CrdErrors(tolerated);
  }

  List<FieldError> list() {
    return errors;
  }

  int size() {
    return errors.size();
  }

  void add(FieldError error) {
    if (!tolerated.test(error)) {
      errors.add(error);
    }
  }

  void required(String path, String detail) {
    add(FieldError.required(path, detail));
  }

  void forbidden(String path, String detail) {
    add(FieldError.forbidden(path, detail));
  }

  void invalid(String path, @Nullable Object value, String detail) {
    add(FieldError.invalid(path, value, detail));
  }

  /** Reports a wrong value as invalid, or as required if it is empty. */
  void invalidOrRequired(String path, String value, String detail) {
    if (value.isEmpty()) {
      required(path, detail);
    } else {
      invalid(path, value, detail);
    }
  }

  /** Checks that a value, unless it is null, is one of the supported values. */
  void oneOf(String path, @Nullable String value, List<String> supported) {
    if (value != null && !supported.contains(value)) {
      String names = supported.stream().map(Json::writeText).collect(Collectors.joining(", "));
      add(new FieldError(FieldError.Type.NOT_SUPPORTED, path, value, "supported values: " + names));
    }
  }
}
