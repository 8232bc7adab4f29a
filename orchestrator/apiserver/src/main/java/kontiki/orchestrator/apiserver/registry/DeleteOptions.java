package kontiki.orchestrator.apiserver.registry;

import java.util.Objects;
import kontiki.orchestrator.api.schema.BuiltinSchemas;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.schema.TypedReader;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * The options of a delete request.
 *
 * @param gracePeriodSeconds null for the object's default
 * @param uid a precondition on the UID; null for none
 * @param resourceVersion a precondition on the resource version; null for none
 */
public record DeleteOptions(
    @Nullable Long gracePeriodSeconds,
    @Nullable String uid,
    @Nullable String resourceVersion,
    Propagation propagation,
    boolean dryRun) {
  /** What happens to the dependents of the deleted object. */
  public enum Propagation {
    DEFAULT,
    BACKGROUND,
    FOREGROUND,
    ORPHAN
  }

  public static final DeleteOptions DEFAULT =
      new DeleteOptions(null, null, null, Propagation.DEFAULT, false);

  /**
   * @param given a DeleteOptions object; empty if the client sent none
   */
  public static DeleteOptions of(JsonObject given) {
    DryRun.checkNames(given.keys());
    JsonObject body;
    try {
      body = TypedReader.read(BuiltinSchemas.struct("meta/v1", "DeleteOptions"), given);
    } catch (TypeMismatchException e) {
      throw ApiErrors.badRequest("cannot parse the delete options: " + e.getMessage());
    }
    JsonObject preconditions = body.object("preconditions");
    Propagation propagation = propagation(body.string("propagationPolicy", ""));
    Object orphan = body.get("orphanDependents");
    if (orphan != null) {
      if (propagation != Propagation.DEFAULT) {
        throw ApiErrors.badRequest("orphanDependents and deletionPropagation cannot be both set");
      }
      propagation =
          Objects.equals(orphan, Boolean.TRUE) ? Propagation.ORPHAN : Propagation.BACKGROUND;
    }
    return new DeleteOptions(
        body.integer("gracePeriodSeconds"),
        preconditions == null ? null : preconditions.string("uid"),
        preconditions == null ? null : preconditions.string("resourceVersion"),
        propagation,
        DryRun.isRequested("DeleteOptions", body.strings("dryRun")));
  }

  public static Propagation propagation(String text) {
    return switch (text) {
      case "" -> Propagation.DEFAULT;
      case "Background" -> Propagation.BACKGROUND;
      case "Foreground" -> Propagation.FOREGROUND;
      case "Orphan" -> Propagation.ORPHAN;
      default ->
          throw ApiErrors.badRequest(
              "invalid propagationPolicy \""
                  + text
                  + "\": must be Background, Foreground or Orphan");
    };
  }

  public DeleteOptions withGracePeriod(@Nullable Long seconds) {
    return new DeleteOptions(seconds, uid, resourceVersion, propagation, dryRun);
  }

  public DeleteOptions withPropagation(Propagation other) {
    return new DeleteOptions(gracePeriodSeconds, uid, resourceVersion, other, dryRun);
  }

  /** Returns a copy with another resource version precondition; null for none. */
  public DeleteOptions withResourceVersion(@Nullable String version) {
    return new DeleteOptions(gracePeriodSeconds, uid, version, propagation, dryRun);
  }

  public DeleteOptions asDryRun(boolean dry) {
    return new DeleteOptions(gracePeriodSeconds, uid, resourceVersion, propagation, dry);
  }
}
