package kontiki.orchestrator.compose.run;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.compose.load.ComposeException;
import kontiki.orchestrator.compose.translate.AnonymousVolumes;
import kontiki.orchestrator.compose.translate.ClusterFacts;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;

/**
 * Finds the anonymous volumes that {@link VolumeMigrator} has not moved to PVCs yet, and that would
 * be deleted with their pods. Only {@code up} can move them, because it also changes the workload.
 */
record UnmovedVolumes(ImageChecker checker) {
  /** Fails unless the pods of these services can be deleted without losing such a volume. */
  void check(Collection<String> services) throws InterruptedException {
    ProjectClient client = checker.client();
    Map<String, ProjectObject> workloads = client.workloads();
    for (ProjectObject pod : client.list(ObjectKind.POD)) {
      ProjectObject workload = workloads.get(pod.service());
      if (workload == null
          || !services.contains(pod.service())
          || !mayHave(client, workload, pod)) {
        continue;
      }
      List<String> paths;
      try {
        paths = paths(pod);
      } catch (ComposeException e) {
        throw refusal(
            pod,
            "may keep anonymous volumes in the pod %s, which cannot be checked: %s"
                .formatted(pod.name(), e.getMessage()));
      }
      if (!paths.isEmpty()) {
        throw refusal(
            pod,
            "keeps %s in the pod %s, so that data would be lost"
                .formatted(String.join(", ", paths), pod.name()));
      }
    }
  }

  /**
   * Returns whether a pod is from before the first {@code up} of this release, or from a move that
   * was interrupted.
   */
  static boolean mayHave(ProjectClient client, ProjectObject workload, ProjectObject pod) {
    if (workload.kind() != ObjectKind.DEPLOYMENT || !VolumeMigrator.isMovable(pod)) {
      return false;
    }
    return workload.json().at("metadata", "annotations", ClusterFacts.IMAGE_ANNOTATION) == null
        || client.list(ObjectKind.PVC).stream()
            .filter(pvc ->
                pvc.text("metadata", "labels", AnonymousVolumes.SERVICE_LABEL)
                    .equals(pod.service()))
            .anyMatch(
                pvc -> !pvc.text("metadata", "annotations", VolumeMigrator.INCOMPLETE).isEmpty());
  }

  /** The container runtime keeps an image's volumes in a directory with the container's ID. */
  private List<String> paths(ProjectObject pod) throws InterruptedException {
    String directory = "/" + VolumeMigrator.containerId(pod) + "/";
    return new VolumeMigrator(checker)
        .sources(pod).entrySet().stream()
            .filter(mount ->
                mount.getValue().contains(directory)
                    || VolumeMigrator.volumesAt(pod, mount.getKey())
                        .anyMatch(VolumeMigrator::isOnDisk))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
  }

  private ComposeException refusal(ProjectObject pod, String problem) {
    return new ComposeException(
        "nothing was stopped, because the service %1$s %2$s. First run 'kontiki compose up' with a file that has this service, which moves the data to PVCs. Or discard the data with 'kontiki compose -p %3$s rm --stop --volumes %1$s'"
            .formatted(pod.service(), problem, checker.client().project()));
  }
}
