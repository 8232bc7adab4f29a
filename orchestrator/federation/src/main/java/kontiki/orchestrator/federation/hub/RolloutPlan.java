package kontiki.orchestrator.federation.hub;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.federation.api.ManifestSet;
import kontiki.orchestrator.federation.api.Work;
import kontiki.orchestrator.federation.api.WorkHealth;

/**
 * The next step of a rollout, and its status.
 *
 * @param emptiedWorks Works of clusters that are no longer selected and have confirmed the removal
 * @param health healthy once the rollout is complete
 */
record RolloutPlan(
    List<Update> updates,
    List<Work> emptiedWorks,
    List<ClusterStatus> clusters,
    WorkHealth health) {

  /** The new content of a cluster's Work. */
  record Update(String cluster, ManifestSet set, List<JsonObject> manifests) {}

  /** One cluster's entry in the status. The revision is 0 if it has no Work. */
  record ClusterStatus(String name, String wave, long revision, String state, String message) {
    JsonObject toJson() {
      return JsonObject.of(
          "name", name, "wave", wave, "revision", revision, "state", state, "message", message);
    }
  }
}
