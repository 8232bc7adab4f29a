package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.ObjectFields.generation;
import static kontiki.orchestrator.federation.api.ObjectFields.isTerminating;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.history.RolloutStatusMessage;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.WorkHealth;

/** Decides whether an applied object is healthy. An object without a status is. */
final class HealthChecker {
  private static final Set<String> IMAGE_ERRORS =
      Set.of("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName");

  private HealthChecker() {}

  static WorkHealth check(ClusterClient member, CtlFetchedObject object) {
    if (isTerminating(object.json())) {
      return WorkHealth.progressing("is being deleted");
    }
    return switch (object.resource().qualified()) {
      case "deployment.apps", "statefulset.apps", "daemonset.apps" -> workload(member, object);
      case "job.batch" ->
          isTrue(object, "Failed")
              ? WorkHealth.failed(object.condition("Failed").stringOrEmpty("message"))
              : condition(object, "Complete");
      case "pod" ->
          object.string("status", "phase").equals("Succeeded")
              ? WorkHealth.HEALTHY
              : condition(object, "Ready");
      case "customresourcedefinition.apiextensions.k8s.io" -> condition(object, "Established");
      default ->
          object.condition("Ready").isEmpty() ? WorkHealth.HEALTHY : condition(object, "Ready");
    };
  }

  private static WorkHealth condition(CtlFetchedObject object, String type) {
    long generation = generation(object.json());
    long observed =
        object
            .condition(type)
            .integer(
                "observedGeneration",
                object.object("status").integer("observedGeneration", generation));
    return isTrue(object, type) && observed >= generation
        ? WorkHealth.HEALTHY
        : WorkHealth.progressing("waiting for the condition " + type);
  }

  static boolean isTrue(CtlFetchedObject object, String type) {
    return object.condition(type).stringOrEmpty("status").equals("True");
  }

  private static WorkHealth workload(ClusterClient member, CtlFetchedObject workload) {
    if (workload.string("spec", "updateStrategy", "type").equals("OnDelete")) {
      return WorkHealth.HEALTHY;
    }
    RolloutStatusMessage status;
    try {
      status = RolloutStatusMessage.of(workload);
    } catch (IllegalStateException deadlineExceeded) {
      return imageError(member, workload)
          .orElse(WorkHealth.failed(String.valueOf(deadlineExceeded.getMessage())));
    }
    return status.done()
        ? WorkHealth.HEALTHY
        : imageError(member, workload).orElse(WorkHealth.progressing(status.message()));
  }

  /** Considers only the template's images, because pods of a failed revision may still exist. */
  private static Optional<WorkHealth> imageError(ClusterClient member, CtlFetchedObject workload) {
    Map<String, String> wanted = images(workload.object("spec", "template", "spec"));
    for (CtlFetchedObject pod :
        CtlFetchedObject.list(
            member.connection(),
            ResourceDiscovery.PODS,
            workload.namespace(),
            workload.selector())) {
      Map<String, String> images = images(pod.object("spec"));
      for (String field : List.of("initContainerStatuses", "containerStatuses")) {
        for (JsonObject container : pod.object("status").objects(field)) {
          String reason = container.stringOrEmpty("state", "waiting", "reason");
          String image = images.getOrDefault(container.stringOrEmpty("name"), "");
          if (IMAGE_ERRORS.contains(reason)
              && wanted.containsValue(image)
              && !isTerminating(pod.json())) {
            return Optional.of(
                WorkHealth.failed("cannot pull the image " + image + " (" + reason + ")"));
          }
        }
      }
    }
    return Optional.empty();
  }

  private static Map<String, String> images(JsonObject podSpec) {
    Map<String, String> images = new HashMap<>();
    for (String field : List.of("initContainers", "containers")) {
      podSpec
          .objects(field)
          .forEach(container ->
              images.put(container.stringOrEmpty("name"), container.stringOrEmpty("image")));
    }
    return images;
  }
}
