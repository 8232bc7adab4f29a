package kontiki.orchestrator.apiserver.admission;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.validation.FieldError;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code --allow-privileged=false} on pods and pod templates. An existing object can be
 * updated as long as its privileged containers do not change.
 */
public final class PrivilegedContainerValidator implements AdmissionPlugin {
  private static final String TEMPLATE = "spec.template.spec";

  /** The path of the pod spec, by resource. */
  private static final Map<String, String> POD_SPECS =
      Map.of(
          "pods",
          "spec",
          "podtemplates",
          "template.spec",
          "replicationcontrollers",
          TEMPLATE,
          "daemonsets.apps",
          TEMPLATE,
          "deployments.apps",
          TEMPLATE,
          "replicasets.apps",
          TEMPLATE,
          "statefulsets.apps",
          TEMPLATE,
          "jobs.batch",
          TEMPLATE,
          "cronjobs.batch",
          "spec.jobTemplate." + TEMPLATE);

  @Override
  public void validate(AdmissionRequest request) {
    ResourceCall call = request.call();
    String path = POD_SPECS.get(call.type().groupResource());
    if (path == null) {
      return;
    }
    List<FieldError> errors = new ArrayList<>();
    for (String field : List.of("initContainers", "containers", "ephemeralContainers")) {
      List<JsonObject> containers = containers(request.object(), path, field);
      List<JsonObject> before = containers(request.old(), path, field);
      for (int i = 0; i < containers.size(); i++) {
        JsonObject container = containers.get(i);
        if (Boolean.TRUE.equals(container.at("securityContext", "privileged"))
            && !before.contains(container)) {
          errors.add(
              FieldError.forbidden(
                  "%s.%s[%d].securityContext.privileged".formatted(path, field, i),
                  "disallowed by cluster policy"));
        }
      }
    }
    if (!errors.isEmpty()) {
      throw ApiErrors.invalid(call.type().group(), call.type().kind(), call.name(), errors);
    }
  }

  private static List<JsonObject> containers(
      @Nullable JsonObject object, String path, String field) {
    JsonObject spec = object == null ? null : object.objectAt(path.split("\\.", -1));
    return spec == null ? List.of() : spec.objects(field);
  }
}
