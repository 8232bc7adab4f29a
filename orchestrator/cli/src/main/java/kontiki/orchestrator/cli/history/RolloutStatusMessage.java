package kontiki.orchestrator.cli.history;

import java.util.Locale;
import kontiki.orchestrator.cli.client.CtlFetchedObject;

/** The status of a rollout, with the message that {@code kubectl rollout status} prints. */
public record RolloutStatusMessage(boolean done, String message) {

  /**
   * Reads the status of a Deployment, StatefulSet or DaemonSet.
   *
   * @throws IllegalStateException when the rollout has failed or has no status
   */
  public static RolloutStatusMessage of(CtlFetchedObject workload) {
    if (workload.string("spec", "updateStrategy", "type").equals("OnDelete")) {
      throw new IllegalStateException(
          "rollout status is only available for RollingUpdate strategy type");
    }
    String kind =
        workload.kind().equals("DaemonSet")
            ? "daemon set"
            : workload.kind().toLowerCase(Locale.ROOT);
    if (workload.number("metadata", "generation") > status(workload, "observedGeneration")) {
      return waiting("Waiting for %s spec update to be observed...".formatted(kind));
    }
    String title = kind + " \"" + workload.name() + "\"";
    return switch (workload.kind()) {
      case "Deployment" -> deployment(workload, title);
      case "DaemonSet" -> daemonSet(workload, title);
      default -> statefulSet(workload);
    };
  }

  private static RolloutStatusMessage deployment(CtlFetchedObject deployment, String title) {
    if ("ProgressDeadlineExceeded".equals(deployment.condition("Progressing").string("reason"))) {
      throw new IllegalStateException(title + " exceeded its progress deadline");
    }
    String prefix = "Waiting for " + title + " rollout to finish: ";
    long desired = deployment.number("spec", "replicas");
    long updated = status(deployment, "updatedReplicas");
    long old = status(deployment, "replicas") - updated;
    long available = status(deployment, "availableReplicas");
    if (updated < desired) {
      return waiting(
          prefix + "%s out of %s new replicas have been updated...".formatted(updated, desired));
    }
    if (old > 0) {
      return waiting(prefix + "%s old replicas are pending termination...".formatted(old));
    }
    return available < updated
        ? waiting(
            prefix + "%s of %s updated replicas are available...".formatted(available, updated))
        : new RolloutStatusMessage(true, title + " successfully rolled out");
  }

  private static RolloutStatusMessage daemonSet(CtlFetchedObject set, String title) {
    String prefix = "Waiting for " + title + " rollout to finish: ";
    long desired = status(set, "desiredNumberScheduled");
    long updated = status(set, "updatedNumberScheduled");
    long available = status(set, "numberAvailable");
    if (updated < desired) {
      return waiting(
          prefix + "%s out of %s new pods have been updated...".formatted(updated, desired));
    }
    return available < desired
        ? waiting(prefix + "%s of %s updated pods are available...".formatted(available, desired))
        : new RolloutStatusMessage(true, title + " successfully rolled out");
  }

  private static RolloutStatusMessage statefulSet(CtlFetchedObject set) {
    long desired = set.number("spec", "replicas");
    long ready = status(set, "readyReplicas");
    long updated = status(set, "updatedReplicas");
    if (ready < desired) {
      return waiting("Waiting for %s pods to be ready...".formatted(desired - ready));
    }
    if (set.object("spec", "updateStrategy").has("rollingUpdate")) {
      long expected = desired - set.number("spec", "updateStrategy", "rollingUpdate", "partition");
      return updated < expected
          ? waiting(
              "Waiting for partitioned roll out to finish: %s out of %s new pods have been updated..."
                  .formatted(updated, expected))
          : new RolloutStatusMessage(
              true, "partitioned roll out complete: " + updated + " new pods have been updated...");
    }
    String revision = set.string("status", "updateRevision");
    if (!revision.equals(set.string("status", "currentRevision"))) {
      return waiting(
          "waiting for statefulset rolling update to complete %s pods at revision %s..."
              .formatted(updated, revision));
    }
    return new RolloutStatusMessage(
        true,
        "statefulset rolling update complete %s pods at revision %s..."
            .formatted(status(set, "currentReplicas"), revision));
  }

  private static long status(CtlFetchedObject workload, String field) {
    return workload.number("status", field);
  }

  private static RolloutStatusMessage waiting(String message) {
    return new RolloutStatusMessage(false, message);
  }
}
