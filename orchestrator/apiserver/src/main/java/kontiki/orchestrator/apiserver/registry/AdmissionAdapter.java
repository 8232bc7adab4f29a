package kontiki.orchestrator.apiserver.registry;

import java.time.InstantSource;
import kontiki.orchestrator.api.apply.FieldManager;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.custom.CustomVersion.ScalePaths;
import kontiki.orchestrator.api.custom.ObjectSchema;
import kontiki.orchestrator.api.schema.TypeMismatchException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionChain;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest.Operation;
import kontiki.orchestrator.apiserver.status.ApiErrors;

/**
 * Runs admission on the object that the client sent: the Scale rather than the workload for a scale
 * update, and the Binding, Eviction, TokenRequest or review itself, although those are never
 * stored. Thread-safe.
 */
public final class AdmissionAdapter {
  private static final String SCALE = "scale";

  private final AdmissionChain admission;
  private final InstantSource clock;

  AdmissionAdapter(AdmissionChain admission, InstantSource clock) {
    this.clock = clock;
    this.admission = admission;
  }

  /** Runs mutating admission on an update and returns the result. */
  JsonObject admitUpdate(ResourceCall call, JsonObject next, JsonObject old) {
    if (!call.subresource().equals(SCALE)) {
      admission.admit(new AdmissionRequest(Operation.UPDATE, call, next, old));
      return next;
    }
    ScalePaths paths = call.scalePaths();
    JsonObject scale = ScaleConversion.of(next, paths);
    admission.admit(new AdmissionRequest(Operation.UPDATE, call, scale, scaleOf(call, old)));
    return ScaleConversion.apply(next, scale, paths);
  }

  void validateUpdate(ResourceCall call, JsonObject stored, JsonObject old) {
    boolean isScale = call.subresource().equals(SCALE);
    admission.validate(
        new AdmissionRequest(
            Operation.UPDATE,
            call,
            isScale ? scaleOf(call, stored) : stored,
            isScale ? scaleOf(call, old) : old));
  }

  private static JsonObject scaleOf(ResourceCall call, JsonObject workload) {
    return ScaleConversion.of(ObjectConverter.convert(workload, call.type()), call.scalePaths());
  }

  /**
   * Normalizes and defaults a request object, then runs mutating admission on it.
   *
   * @param call the create call for the resource or subresource of the object's kind
   */
  public JsonObject admit(ResourceCall call, JsonObject requested) {
    Subresource subresource = call.type().subresource(call.subresource());
    GroupVersion version =
        subresource == null
            ? call.type().groupVersion()
            : new GroupVersion(subresource.group(), subresource.version());
    requested.put("kind", subresource == null ? call.type().kind() : subresource.kind());
    requested.put("apiVersion", version.toString());
    ObjectSchema schema = ObjectSchema.of(call.type(), call.subresource());
    JsonObject object;
    try {
      object = schema.complete(schema.read(requested, field -> {}));
    } catch (TypeMismatchException e) {
      throw ApiErrors.badRequest(
          "cannot parse " + requested.string("kind", "") + ": " + String.valueOf(e.getMessage()));
    }
    if (!ManagedFieldsTracker.UNTRACKED_SUBRESOURCES.contains(call.subresource())) {
      FieldManager manager =
          FieldManager.update(
              call.options().fieldManager(), version.toString(), call.subresource());
      ManagedFieldsTracker.recordCreation(schema.shape(), object, manager, clock.instant());
    }
    admission.admit(new AdmissionRequest(Operation.CREATE, call, object, null));
    return object;
  }

  /** Runs validating admission on the final form of a request object. */
  public void validate(ResourceCall call, JsonObject requested) {
    admission.validate(new AdmissionRequest(Operation.CREATE, call, requested, null));
  }
}
