package kontiki.orchestrator.api.cel;

import java.util.List;
import kontiki.orchestrator.api.validation.FieldError;

/** Validates API fields that contain a CEL expression. */
final class ExpressionFieldValidator {
  private ExpressionFieldValidator() {}

  /** Returns the validation errors of a required expression field. */
  static List<FieldError> check(
      String text, String path, Environment environment, String... results) {
    if (text.isBlank()) {
      return List.of(FieldError.required(path, ""));
    }
    try {
      environment.compileNew(text, results);
      return List.of();
    } catch (CompilationException invalid) {
      return List.of(FieldError.invalid(path, text, invalid.getMessage()));
    }
  }
}
