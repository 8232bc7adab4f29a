package kontiki.integration.controllers;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * What deployment tools conclude from the status of a workload: {@code kubectl rollout status},
 * Helm's {@code --wait}, Argo CD's health, Flux's kstatus and Ansible's {@code wait}.
 */
final class ReadinessRules {
  private final JsonObject object;
  private final List<String> verdicts = new ArrayList<>();

  private ReadinessRules(JsonObject object) {
    this.object = object;
  }

  /** Returns verdicts such as "Ansible: ready". A tool that keeps waiting gives none. */
  static List<String> verdicts(JsonObject object) {
    var rules = new ReadinessRules(object);
    String kind = object.stringOrEmpty("kind");
    if (kind.equals("Job")) {
      rules.job();
    } else if (rules.status("observedGeneration") >= rules.number(1, "metadata", "generation")) {
      switch (kind) {
        case "Deployment" -> rules.deployment();
        case "StatefulSet" -> rules.statefulSet();
        case "DaemonSet" -> rules.daemonSet();
        case "ReplicaSet" -> rules.replicaSet();
        default -> {}
      }
    }
    return rules.verdicts;
  }

  /** Helm reads the new ReplicaSet instead, whose counts are compared as state. */
  private void deployment() {
    long desired = number(1, "spec", "replicas");
    long all = status("replicas");
    long updated = status("updatedReplicas");
    long available = status("availableReplicas");
    boolean isLate = has("Progressing", "reason", "ProgressDeadlineExceeded");
    boolean isRolledOut = !isLate && updated >= desired && all <= updated && available >= updated;
    add("kubectl, Argo CD, Flux: failed", isLate);
    add("kubectl, Argo CD: ready", isRolledOut);
    add(
        "Flux: ready",
        isRolledOut
            && all == desired
            && has("Available", "status", "True")
            && has("Progressing", "reason", "NewReplicaSetAvailable"));
    add("Ansible: ready", all == desired && available == all && status("unavailableReplicas") == 0);
  }

  private void statefulSet() {
    long desired = number(1, "spec", "replicas");
    long partition = number(-1, "spec", "updateStrategy", "rollingUpdate", "partition");
    long ready = status("readyReplicas");
    boolean hasAll = status("replicas") == desired;
    if (isOnDelete()) {
      add("Helm, Flux: ready", true);
      add("Argo CD: ready", ready >= desired);
      add("Ansible: ready", hasAll);
      return;
    }
    boolean isUpdated = status("updatedReplicas") >= desired - Math.max(0, partition);
    boolean isCurrent =
        Objects.equals(
            object.at("status", "currentRevision"), object.at("status", "updateRevision"));
    boolean isRolledOut = ready >= desired && (partition < 0 ? isCurrent : isUpdated);
    add("kubectl, Argo CD: ready", isRolledOut);
    add(
        "Flux: ready",
        isRolledOut && hasAll && (partition >= 0 || status("currentReplicas") >= desired));
    add("Helm: ready", isUpdated && ready == desired && (partition > 0 || isCurrent));
    add(
        "Ansible: ready",
        hasAll && isCurrent && ready == desired && status("updatedReplicas") == desired);
  }

  private void daemonSet() {
    long desired = status("desiredNumberScheduled");
    long updated = status("updatedNumberScheduled");
    boolean isRolledOut = updated >= desired && status("numberAvailable") >= desired;
    add("kubectl: ready", !isOnDelete() && isRolledOut);
    add("Argo CD: ready", isOnDelete() || isRolledOut);
    add("Flux: ready", isRolledOut && status("currentNumberScheduled") >= desired);
    long tolerated = number(0, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable");
    add(
        "Helm: ready",
        isOnDelete() || (updated == desired && status("numberReady") >= desired - tolerated));
    add("Ansible: ready", updated == desired && status("numberReady") == desired);
  }

  private void replicaSet() {
    if (object.at("metadata", "ownerReferences") != null) {
      return;
    }
    long desired = number(1, "spec", "replicas");
    boolean hasFailed = has("ReplicaFailure", "status", "True");
    boolean isAvailable = !hasFailed && status("availableReplicas") >= desired;
    add("Argo CD: failed", hasFailed);
    add("Argo CD: ready", isAvailable);
    add(
        "Flux: ready",
        isAvailable && status("fullyLabeledReplicas") >= desired && status("replicas") <= desired);
  }

  private void job() {
    boolean isLost = status("failed") > number(0, "spec", "backoffLimit");
    boolean hasFailed = has("Failed", "status", "True");
    add("Helm: failed", isLost);
    add("Helm: ready", !isLost && status("succeeded") >= number(0, "spec", "completions"));
    add("Argo CD, Flux: failed", hasFailed);
    add(
        "Argo CD: ready",
        !hasFailed && (has("Complete", "status", "True") || has("Suspended", "status", "False")));
    add(
        "Flux: ready",
        !hasFailed
            && (object.at("status", "startTime") != null || has("Suspended", "status", "True")));
  }

  private void add(String verdict, boolean holds) {
    if (holds) {
      verdicts.add(verdict);
    }
  }

  private boolean isOnDelete() {
    return object.stringOrEmpty("spec", "updateStrategy", "type").equals("OnDelete");
  }

  private boolean has(String type, String field, String value) {
    return object.objectOrEmpty("status").objects("conditions").stream()
        .anyMatch(one -> type.equals(one.string("type")) && value.equals(one.string(field)));
  }

  private long status(String field) {
    return number(0, "status", field);
  }

  private long number(long fallback, String... path) {
    return object.at(path) instanceof Long number ? number : fallback;
  }
}
