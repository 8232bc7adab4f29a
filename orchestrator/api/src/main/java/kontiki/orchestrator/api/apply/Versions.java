package kontiki.orchestrator.api.apply;

import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.schema.StructType;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The API versions of a kind. A manager owns fields by their paths in the version it wrote, so
 * changes are compared in every version that a manager has used.
 */
public interface Versions {
  /**
   * One API version.
   *
   * @param type the object's type, or null for a custom resource without a schema
   * @param convert converts an object of any version to this one without modifying it. Throws
   *     {@link UnconvertibleException} if conversion is currently impossible; the managers of this
   *     version then keep their fields until it works again
   */
  record Version(@Nullable StructType type, UnaryOperator<JsonObject> convert) {
    MergeSchema shape() {
      return MergeSchema.of(type);
    }
  }

  /** Thrown when version conversion fails, for example because a conversion webhook is down. */
  final class UnconvertibleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnconvertibleException(Throwable cause) {
      super(cause);
    }
  }

  /** Returns the named version, or empty if the kind no longer has it. */
  Optional<Version> find(String apiVersion);

  /** Returns the versions of a kind whose schema is the same in every version. */
  static Versions same(@Nullable StructType type) {
    return apiVersion -> Optional.of(new Version(type, UnaryOperator.identity()));
  }
}
