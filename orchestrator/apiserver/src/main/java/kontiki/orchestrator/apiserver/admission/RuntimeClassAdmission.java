package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the overhead and scheduling constraints of a pod's RuntimeClass
 * (https://kubernetes.io/docs/concepts/containers/runtime-class/).
 */
public final class RuntimeClassAdmission implements AdmissionPlugin {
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
    applyOverhead(
        call, spec, runtimeClass == null ? null : runtimeClass.objectAt("overhead", "podFixed"));
    JsonObject scheduling = runtimeClass == null ? null : runtimeClass.object("scheduling");
    if (scheduling != null) {
      applyScheduling(call, spec, scheduling);
    }
  }

  private static void applyOverhead(
      ResourceCall call, JsonObject spec, @Nullable JsonObject fixed) {
    JsonObject given = spec.object("overhead");
    boolean specified = given != null && !given.isEmpty();
    if (fixed == null || fixed.isEmpty()) {
      if (specified) {
        throw forbidden(
            call, "Pod Overhead set without corresponding RuntimeClass defined Overhead");
      }
      return;
    }
    if (specified && !fixed.equals(given)) {
      throw forbidden(call, "Pod's Overhead doesn't match RuntimeClass's defined Overhead");
    }
    spec.put("overhead", fixed.deepCopy());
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
