package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Sets the pull policy of a pod's containers to Always, so that a pod cannot use an image on its
 * node without credentials. An update that adds no image is left alone.
 */
public final class AlwaysPullImages implements AdmissionPlugin {
  private static final String POLICY = "imagePullPolicy";

  @Override
  public void admit(AdmissionRequest request) {
    affected(request).forEach(container -> container.put(POLICY, "Always"));
  }

  @Override
  public void validate(AdmissionRequest request) {
    for (JsonObject container : affected(request)) {
      if (!"Always".equals(container.string(POLICY))) {
        throw request
            .call()
            .forbidden(
                "the imagePullPolicy of container \""
                    + container.string("name", "")
                    + "\" must be Always");
      }
    }
  }

  private static List<JsonObject> affected(AdmissionRequest request) {
    if (!request.isMainResource("", "pods")) {
      return List.of();
    }
    List<JsonObject> containers = containers(request.object());
    return images(containers(request.old())).containsAll(images(containers))
        ? List.of()
        : containers;
  }

  private static List<JsonObject> containers(@Nullable JsonObject pod) {
    JsonObject spec = pod == null ? null : pod.object("spec");
    return spec == null
        ? List.of()
        : Stream.of("initContainers", "containers", "ephemeralContainers")
            .flatMap(field -> spec.objects(field).stream())
            .toList();
  }

  private static List<String> images(List<JsonObject> containers) {
    return containers.stream().map(container -> container.string("image", "")).toList();
  }
}
