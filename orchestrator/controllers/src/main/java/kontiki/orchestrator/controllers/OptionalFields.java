package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the fields of API objects that the server omits when they are empty. */
public final class OptionalFields {
  private OptionalFields() {}

  public static int orZero(@Nullable Integer value) {
    return orDefault(value, 0);
  }

  public static int orDefault(@Nullable Integer value, int fallback) {
    return value == null ? fallback : value;
  }

  /** Returns the annotations, never null. They must not be modified. */
  public static Map<String, String> annotations(HasMetadata object) {
    return annotations(object.getMetadata());
  }

  public static Map<String, String> annotations(@Nullable ObjectMeta meta) {
    return meta == null || meta.getAnnotations() == null ? Map.of() : meta.getAnnotations();
  }
}
