package kontiki.orchestrator.cli.history;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.apply.LastAppliedAnnotation;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;

/**
 * One revision of a workload: a ReplicaSet of a Deployment, or a ControllerRevision of a
 * StatefulSet or DaemonSet.
 *
 * @param template the pod template, without the fields that the controller adds
 */
record RolloutRevision(long number, JsonObject template, JsonObject annotations) {
  static final String CHANGE_CAUSE = "kubernetes.io/change-cause";
  private static final String DEPLOYMENT_ANNOTATIONS = "deployment.kubernetes.io/";

  /** Returns the revisions of a workload, oldest first. */
  static List<RolloutRevision> of(CtlApiConnection session, CtlFetchedObject workload) {
    boolean deployment = workload.kind().equals("Deployment");
    ResourceDiscovery.Resource kind =
        session.discovery().kind("apps/v1", deployment ? "ReplicaSet" : "ControllerRevision");
    String uid = workload.string("metadata", "uid");
    return CtlFetchedObject.list(session, kind, workload.namespace(), workload.selector()).stream()
        .filter(one ->
            one.object("metadata").objects("ownerReferences").stream()
                .anyMatch(owner -> uid.equals(owner.string("uid"))))
        .map(one -> deployment ? ofReplicaSet(one) : ofControllerRevision(one))
        .sorted(Comparator.comparingLong(RolloutRevision::number))
        .toList();
  }

  private static RolloutRevision ofReplicaSet(CtlFetchedObject set) {
    JsonObject template = set.object("spec", "template");
    template.ensureObject("metadata").ensureObject("labels").remove("pod-template-hash");
    return new RolloutRevision(
        deploymentRevision(set), template, set.object("metadata", "annotations"));
  }

  private static RolloutRevision ofControllerRevision(CtlFetchedObject revision) {
    JsonObject template = revision.object("data", "spec", "template");
    template.remove("$patch");
    return new RolloutRevision(
        revision.number("revision"), template, revision.object("metadata", "annotations"));
  }

  /** Returns the revision number of a Deployment or ReplicaSet, or 0 if it has none. */
  static long deploymentRevision(CtlFetchedObject object) {
    String number = object.string("metadata", "annotations", DEPLOYMENT_ANNOTATIONS + "revision");
    return number.matches("\\d{1,18}") ? Long.parseLong(number) : 0;
  }

  /** Finds a revision by number. */
  static RolloutRevision find(List<RolloutRevision> revisions, long number) {
    return revisions.stream()
        .filter(one -> one.number() == number)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unable to find specified revision " + number + " in history"));
  }

  /** Returns the merge patch that rolls back to this revision; empty if nothing would change. */
  JsonObject rollbackPatch(CtlFetchedObject workload) {
    JsonObject changes = difference(workload.object("spec", "template"), template);
    if (changes.isEmpty()) {
      return changes;
    }
    JsonObject patch = JsonObject.of("spec", JsonObject.of("template", changes));
    if (workload.kind().equals("Deployment")) {
      JsonObject restored = difference(workload.object("metadata", "annotations"), annotations);
      for (String key : List.copyOf(restored.keys())) {
        if (key.startsWith(DEPLOYMENT_ANNOTATIONS) || key.equals(LastAppliedAnnotation.KEY)) {
          restored.remove(key);
        }
      }
      patch.put("metadata", JsonObject.of("annotations", restored));
    }
    return patch;
  }

  private static JsonObject difference(JsonObject from, JsonObject to) {
    JsonObject patch = new JsonObject();
    Set<String> keys = new LinkedHashSet<>(from.keys());
    keys.addAll(to.keys());
    for (String key : keys) {
      if (from.get(key) instanceof JsonObject a && to.get(key) instanceof JsonObject b) {
        JsonObject inner = difference(a, b);
        patch.putUnlessEmpty(key, inner);
      } else if (!Objects.equals(from.get(key), to.get(key))) {
        patch.put(key, to.get(key));
      }
    }
    return patch;
  }
}
