package kontiki.orchestrator.apiserver.admission;

import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the overhead and scheduling constraints of a pod's RuntimeClass
 * (https://kubernetes.io/docs/concepts/containers/runtime-class/).
 */
public final class RuntimeClassAdmission implements AdmissionPlugin {
  private final Lookup classes;

  public RuntimeClassAdmission(Lookup classes) {
    this.classes = classes;
  }

  @Override
  public String name() {
    return "RuntimeClass";
  }

  @Override
  public void admit(AdmissionRequest request) {
    JsonObject pod = request.newPod();
    if (pod == null) {
      return;
    }
    JsonObject spec = pod.ensureObject("spec");
    String name = spec.string("runtimeClassName", "");
    Call call = request.call();
    JsonObject runtime = name.isEmpty() ? null : classes.find("", name);
    if (runtime == null && !name.isEmpty()) {
      throw refuse(call, "RuntimeClass \"" + name + "\" not found");
    }
    overhead(call, spec, runtime == null ? null : runtime.objectAt("overhead", "podFixed"));
    JsonObject scheduling = runtime == null ? null : runtime.object("scheduling");
    if (scheduling != null) {
      schedule(call, spec, scheduling);
    }
  }

  private static void overhead(Call call, JsonObject spec, @Nullable JsonObject fixed) {
    JsonObject given = spec.object("overhead");
    boolean stated = given != null && !given.isEmpty();
    if (fixed == null || fixed.isEmpty()) {
      if (stated) {
        throw refuse(call, "Pod Overhead set without corresponding RuntimeClass defined Overhead");
      }
      return;
    }
    if (stated && !fixed.equals(given)) {
      throw refuse(call, "Pod's Overhead doesn't match RuntimeClass's defined Overhead");
    }
    spec.put("overhead", fixed.deepCopy());
  }

  private static void schedule(Call call, JsonObject spec, JsonObject scheduling) {
    JsonObject wanted = scheduling.object("nodeSelector");
    if (wanted != null && !wanted.isEmpty()) {
      JsonObject selector = spec.ensureObject("nodeSelector");
      wanted.forEach((key, value) -> {
        Object present = selector.get(key);
        if (present != null && !Objects.equals(present, value)) {
          throw refuse(
              call,
              "conflict: runtimeClass.scheduling.nodeSelector["
                  + key
                  + "] = "
                  + value
                  + "; pod.spec.nodeSelector["
                  + key
                  + "] = "
                  + present);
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

  private static StatusException refuse(Call call, String why) {
    return call.resource().forbidden(call.name(), "pod rejected: " + why);
  }
}
