package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.StatusException;

/**
 * Applies the overhead and scheduling constraints of a pod's RuntimeClass
 * (https://kubernetes.io/docs/concepts/containers/runtime-class/).
 */
public final class RuntimeClassAdmission implements AdmissionPlugin {
  private static final String OVERHEAD_MISMATCH =
      "Pod's Overhead doesn't match RuntimeClass's defined Overhead";

  private final AdmissionObjectLookup classes;

  public RuntimeClassAdmission(AdmissionObjectLookup classes) {
    this.classes = classes;
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.newPod();
    if (pod == null) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    String name = spec.string("runtimeClassName", "");
    ResourceCall call = request.call();
    JsonObject runtimeClass = name.isEmpty() ? null : classes.find("", name);
    if (runtimeClass == null && !name.isEmpty()) {
      throw forbidden(call, "RuntimeClass \"" + name + "\" not found");
    }
    JsonObject overhead =
        runtimeClass == null ? null : runtimeClass.objectAt("overhead", "podFixed");
    if (overhead != null && !overhead.isEmpty()) {
      if (!spec.objectOrEmpty("overhead").isEmpty() && !overhead.equals(spec.get("overhead"))) {
        throw forbidden(call, OVERHEAD_MISMATCH);
      }
      spec.put("overhead", overhead.deepCopy());
    }
    JsonObject scheduling = runtimeClass == null ? null : runtimeClass.object("scheduling");
    if (scheduling != null) {
      applyScheduling(call, spec, scheduling);
    }
  }

  /** Checks that the overhead is that of the RuntimeClass, whatever later plugins have done. */
  @Override
  public void validate(AdmissionRequest request) {
    JsonObject pod = request.newPod();
    if (pod == null) {
      return;
    }
    JsonObject spec = pod.objectOrEmpty("spec");
    String name = spec.string("runtimeClassName", "");
    JsonObject runtimeClass = name.isEmpty() ? null : classes.find("", name);
    JsonObject fixed = runtimeClass == null ? null : runtimeClass.objectAt("overhead", "podFixed");
    JsonObject given = spec.objectOrEmpty("overhead");
    if (fixed != null && !fixed.equals(given)) {
      throw forbidden(request.call(), OVERHEAD_MISMATCH);
    }
    if (fixed == null && !given.isEmpty()) {
      throw forbidden(
          request.call(), "Pod Overhead set without corresponding RuntimeClass defined Overhead");
    }
  }

  private static void applyScheduling(ResourceCall call, JsonObject spec, JsonObject scheduling) {
    JsonObject classSelector = scheduling.object("nodeSelector");
    if (classSelector != null && !classSelector.isEmpty()) {
      JsonObject selector = spec.ensureObject("nodeSelector");
      classSelector.forEach((key, value) -> {
        Object present = selector.get(key);
        if (present != null && !Objects.equals(present, value)) {
          throw forbidden(
              call,
              String.format(
                  "conflict: runtimeClass.scheduling.nodeSelector[%s] = %s;"
                      + " pod.spec.nodeSelector[%s] = %s",
                  key, value, key, present));
        }
        selector.put(key, value);
      });
    }
    for (JsonObject toleration : scheduling.objects("tolerations")) {
      if (!spec.objects("tolerations").contains(toleration)) {
        spec.ensureList("tolerations").add(toleration.deepCopy());
      }
    }
  }

  private static StatusException forbidden(ResourceCall call, String reason) {
    return call.forbidden("pod rejected: " + reason);
  }
}
