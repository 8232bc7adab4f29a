package kontiki.orchestrator.compose.run;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;
import org.jspecify.annotations.Nullable;

/**
 * Stops and starts workloads without changing what their pods run. Each change is one request, and
 * an annotation holds what a start needs.
 */
public record ServiceStopper(ProjectClient client) {
  /** An annotation with the number of replicas, and a node label that no node has. */
  private static final String STOPPED = "compose.kontiki.io/stopped";

  static boolean isStopped(ProjectObject workload) {
    return workload.text("metadata", "annotations", STOPPED).matches("[0-9]{1,9}")
        && workload.number("spec", "replicas") == 0;
  }

  /**
   * Stops workloads, and waits for their pods.
   *
   * @param graceSeconds shortens the pods' grace period
   */
  public void stop(List<ProjectObject> workloads, OptionalInt graceSeconds, ProjectRemover remover)
      throws InterruptedException {
    List<String> names = workloads.stream().map(ProjectObject::name).toList();
    workloads.stream()
        .filter(workload -> !isStopped(workload) && !ServiceStatus.isFinished(workload))
        .forEach(this::stop);
    Set<String> shortened = new HashSet<>();
    remover.awaitDeletion(
        ObjectKind.POD,
        pod -> {
          boolean runs =
              names.contains(pod.service())
                  && !pod.text("status", "phase").matches("Succeeded|Failed");
          // A pod that is deleted before its controller does so would be replaced.
          if (runs
              && graceSeconds.isPresent()
              && !pod.text("metadata", "deletionTimestamp").isEmpty()
              && shortened.add(pod.name())) {
            // With 0, the pod would be gone before its container is.
            client.delete(
                pod, JsonObject.of("gracePeriodSeconds", Math.max(1, graceSeconds.getAsInt())));
          }
          return runs;
        });
  }

  void stop(ProjectObject workload) {
    JsonObject spec =
        workload.kind().isScaled()
            ? JsonObject.of("replicas", 0)
            : workload.kind() == ObjectKind.JOB
                ? JsonObject.of("suspend", true)
                : nodeSelector("true");
    patch(workload, String.valueOf(workload.number("spec", "replicas")), spec);
  }

  /** As in Docker, a Job that has finished runs again. */
  void start(ProjectObject workload) {
    if (workload.kind() == ObjectKind.JOB) {
      if (ServiceStatus.needsNewRun(workload) || client.find(workload).isEmpty()) {
        client.delete(workload);
        client.apply(newRun(workload));
      }
    } else if (workload.kind().isScaled() && isStopped(workload)) {
      long replicas = Long.parseLong(workload.text("metadata", "annotations", STOPPED));
      patch(workload, null, JsonObject.of("replicas", replicas));
    } else {
      unmark(workload);
    }
  }

  /** Removes what is left of a stop after the workload has been applied again. */
  void unmark(ProjectObject workload) {
    if (!workload.text("metadata", "annotations", STOPPED).isEmpty()) {
      patch(
          workload,
          null,
          workload.kind() == ObjectKind.DAEMON_SET ? nodeSelector(null) : new JsonObject());
    }
  }

  private void patch(ProjectObject workload, @Nullable String annotation, JsonObject spec) {
    JsonObject annotations = new JsonObject().put(STOPPED, annotation);
    client.merge(
        workload,
        JsonObject.of("metadata", JsonObject.of("annotations", annotations), "spec", spec));
  }

  private static JsonObject nodeSelector(@Nullable String value) {
    JsonObject spec = new JsonObject();
    spec.ensureObject("template")
        .ensureObject("spec")
        .ensureObject("nodeSelector")
        .put(STOPPED, value);
    return spec;
  }

  /** Returns a Job without what the API server and a stop have added. */
  private static ProjectObject newRun(ProjectObject job) {
    JsonObject old = job.json().deepCopy();
    JsonObject spec = old.ensureObject("spec");
    spec.remove("selector");
    spec.remove("suspend");
    JsonObject labels = spec.objectOrEmpty("template", "metadata", "labels");
    List.copyOf(labels.keys()).stream()
        .filter(label -> label.matches("(batch\\.kubernetes\\.io/)?(controller-uid|job-name)"))
        .forEach(labels::remove);
    JsonObject annotations = old.objectOrEmpty("metadata", "annotations");
    annotations.remove(STOPPED);
    JsonObject metadata =
        JsonObject.of(
            "name", job.name(), "labels", old.at("metadata", "labels"), "annotations", annotations);
    return new ProjectObject(
        ObjectKind.JOB, ObjectKind.JOB.newObject().put("metadata", metadata).put("spec", spec));
  }
}
