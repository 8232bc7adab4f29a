package kontiki.orchestrator.controllers.deployment;

import static kontiki.orchestrator.controllers.OptionalFields.orDefault;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentCondition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import kontiki.orchestrator.client.Timestamps;

/** Changes the conditions of a Deployment's status. Those of other clients are kept. */
final class DeploymentConditions {
  static final String AVAILABLE = "Available";
  static final String PROGRESSING = "Progressing";
  static final String FAILURE = "ReplicaFailure";
  static final String TIMED_OUT = "ProgressDeadlineExceeded";

  private final List<DeploymentCondition> conditions = new ArrayList<>();
  private final Instant now;
  private final boolean hasDeadline;

  DeploymentConditions(Deployment deployment, Instant now) {
    this.now = now;
    hasDeadline =
        orDefault(deployment.getSpec().getProgressDeadlineSeconds(), Integer.MAX_VALUE)
            != Integer.MAX_VALUE;
    if (deployment.getStatus() != null) {
      conditions.addAll(deployment.getStatus().getConditions());
    }
  }

  List<DeploymentCondition> list() {
    return List.copyOf(conditions);
  }

  /** Returns whether the Deployment has a progress deadline, without which it has no progress. */
  boolean hasDeadline() {
    return hasDeadline;
  }

  Optional<DeploymentCondition> find(String type) {
    return conditions.stream().filter(one -> type.equals(one.getType())).findFirst();
  }

  /** Returns the reason of the Progressing condition, or an empty text. */
  String progress() {
    return find(PROGRESSING).map(DeploymentCondition::getReason).orElse("");
  }

  void setProgress(String status, String reason, String message) {
    if (hasDeadline) {
      set(PROGRESSING, status, reason, message);
    }
  }

  /** Leaves a condition alone that has this status and reason already. */
  void set(String type, String status, String reason, String message) {
    if (find(type)
        .filter(one -> status.equals(one.getStatus()) && Objects.equals(reason, one.getReason()))
        .isEmpty()) {
      refresh(type, status, reason, message);
    }
  }

  /** Sets a condition, with now as the time of its last update. */
  void refresh(String type, String status, String reason, String message) {
    String time = Timestamps.format(now);
    String since =
        find(type)
            .filter(one -> status.equals(one.getStatus()))
            .map(DeploymentCondition::getLastTransitionTime)
            .orElse(time);
    remove(type);
    conditions.add(new DeploymentCondition(since, time, message, reason, status, type));
  }

  void remove(String type) {
    conditions.removeIf(one -> type.equals(one.getType()));
  }

  /** Pausing and resuming restart the progress deadline, unless it has already passed. */
  void notePause(boolean isPaused) {
    if (isPaused && !progress().equals(TIMED_OUT)) {
      setProgress("Unknown", "DeploymentPaused", "Deployment is paused");
    } else if (progress().equals("DeploymentPaused")) {
      setProgress("Unknown", "DeploymentResumed", "Deployment is resumed");
    }
  }
}
