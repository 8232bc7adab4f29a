package kontiki.orchestrator.apiserver.registry;

import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.Admission;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest.Operation;
import kontiki.orchestrator.apiserver.status.Failures;
import org.jspecify.annotations.Nullable;

/**
 * Runs admission on the object that the client sent: the Scale rather than the workload for a scale
 * update, and the Binding, Eviction, TokenRequest or review itself, although those are never
 * stored. Thread-safe.
 */
public final class Gate {
  private static final String SCALE = "scale";

  private final Admission admission;

  Gate(Admission admission) {
    this.admission = admission;
  }

  /** Runs mutating admission on an update and returns the result. */
  JsonObject admitChange(Call call, JsonObject next, JsonObject old) {
    if (!call.subresource().equals(SCALE)) {
      admission.admit(new AdmissionRequest(Operation.UPDATE, call, next, old));
      return next;
    }
    ScalePaths paths = paths(call);
    JsonObject scale = ScaleForm.of(next, paths);
    admission.admit(new AdmissionRequest(Operation.UPDATE, call, scale, scaleOf(call, old)));
    return ScaleForm.apply(next, scale, paths);
  }

  void validateChange(Call call, JsonObject stored, JsonObject old) {
    boolean isScale = call.subresource().equals(SCALE);
    admission.validate(
        new AdmissionRequest(
            Operation.UPDATE,
            call,
            isScale ? scaleOf(call, stored) : stored,
            isScale ? scaleOf(call, old) : old));
  }

  private static JsonObject scaleOf(Call call, JsonObject workload) {
    return ScaleForm.of(Conversion.convert(workload, call.type()), paths(call));
  }

  private static @Nullable ScalePaths paths(Call call) {
    CustomVersion custom = call.type().custom();
    return custom == null ? null : custom.scale();
  }

  /**
   * Normalizes and defaults a request object, then runs mutating admission on it.
   *
   * @param call the create call for the resource or subresource of the object's kind
   */
  public JsonObject admit(Call call, JsonObject asked) {
    Subresource part = call.type().subresource(call.subresource());
    GroupVersion version =
        part == null ? call.type().groupVersion() : new GroupVersion(part.group(), part.version());
    asked.put("kind", part == null ? call.type().kind() : part.kind());
    asked.put("apiVersion", version.toString());
    ObjectSchema schema = ObjectSchema.of(call.type(), call.subresource());
    JsonObject object;
    try {
      object = schema.complete(schema.read(asked, field -> {}));
    } catch (TypeMismatchException e) {
      throw Failures.badRequest(
          "cannot parse " + asked.string("kind", "") + ": " + String.valueOf(e.getMessage()));
    }
    admission.admit(new AdmissionRequest(Operation.CREATE, call, object, null));
    return object;
  }

  /** Runs validating admission on the final form of a request object. */
  public void validate(Call call, JsonObject asked) {
    admission.validate(new AdmissionRequest(Operation.CREATE, call, asked, null));
  }
}
