package kontiki.orchestrator.cli.history;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.history.DeletedVolumeClient.DeletedVolume;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;

/**
 * Gives an existing PVC the data back that a restore has replaced, and deletes its pods, so that
 * they start with that data. After an interruption, running it again completes it. Thread-safe.
 *
 * @param progress gets a line for each deleted pod
 */
record ReplacedDataUndo(CtlApiConnection session, JsonObject pvc, Consumer<String> progress) {

  /**
   * Returns the name of the data that the PVC gets, or an empty string if an interrupted run has
   * given it the data already.
   *
   * @param volume selects the data; if empty, it is what the last restore has replaced
   * @throws IllegalArgumentException if the undo is impossible; then nothing has changed
   */
  String run(String volume, boolean isDryRun) {
    var client = new DeletedVolumeClient(session, session.namespace());
    DeletedVolumeClient.Listing listing = client.listIfAvailable();
    List<DeletedVolume> replaced =
        listing.volumes().stream()
            .filter(
                each -> each.isReplaced() && each.pvcUid().equals(pvc.stringAt("metadata", "uid")))
            .filter(each -> volume.isEmpty() || each.volume().equals(volume))
            .toList();
    if (replaced.isEmpty()) {
      throw new IllegalArgumentException(
          "the PVC %s exists, and %s: add --to to undo a change to it, or delete it first to restore an earlier PVC of this name%s"
              .formatted(
                  name(),
                  volume.isEmpty()
                      ? "no replaced data is kept for it"
                      : volume + " is not data that was replaced in it",
                  listing.warning().isEmpty() ? "" : ". Also, " + listing.warning()));
    }
    DeletedVolume data = replaced.getLast();
    boolean isSwapped = volume.isEmpty() && data.json().bool("byUndo");
    if (isSwapped && !data.json().bool("inUse")) {
      throw new IllegalArgumentException(
          "the last change to the data of %s was an undo. To revert it, add --volume %s"
              .formatted(name(), data.volume()));
    }
    requireRestartablePods();
    if (!isDryRun) {
      if (!isSwapped) {
        client.undo(data);
      }
      for (JsonObject pod : pods()) {
        delete(pod, new JsonObject());
        progress.accept("pod/%s deleted, so that it starts with that data".formatted(nameOf(pod)));
      }
    }
    return isSwapped ? "" : data.volume();
  }

  private void requireRestartablePods() {
    List<JsonObject> pods = pods();
    List<String> withoutController =
        pods.stream()
            .filter(pod ->
                pod.objectOrEmpty("metadata").objects("ownerReferences").stream()
                    .noneMatch(owner -> owner.bool("controller")))
            .map(ReplacedDataUndo::nameOf)
            .toList();
    if (!withoutController.isEmpty()) {
      throw new IllegalArgumentException(
          "the data is unchanged, because nothing would recreate these pods: delete them first: "
              + String.join(", ", withoutController));
    }
    pods.forEach(pod -> delete(pod, JsonObject.of("dryRun", List.of("All"))));
  }

  private void delete(JsonObject pod, JsonObject options) {
    options.put("preconditions", JsonObject.of("uid", pod.at("metadata", "uid")));
    try {
      session.send("DELETE", podsPath() + "/" + nameOf(pod), CtlApiConnection.JSON, options);
    } catch (ApiException refused) {
      if (!refused.isNotFound() && !refused.isConflict()) {
        throw refused;
      }
    }
  }

  /** Returns the pods that use the PVC, and have not finished. */
  private List<JsonObject> pods() {
    return PagedList.readAll(session, podsPath(), CtlApiConnection.JSON).objects("items").stream()
        .filter(
            pod -> !Set.of("Succeeded", "Failed").contains(pod.stringOrEmpty("status", "phase")))
        .filter(pod ->
            pod.objectOrEmpty("spec").objects("volumes").stream()
                .anyMatch(volume -> name().equals(pvcOf(pod, volume))))
        .toList();
  }

  private static String pvcOf(JsonObject pod, JsonObject volume) {
    return volume.has("ephemeral")
        ? nameOf(pod) + "-" + volume.stringOrEmpty("name")
        : volume.stringOrEmpty("persistentVolumeClaim", "claimName");
  }

  private String podsPath() {
    return "/api/v1/namespaces/" + ApiRequest.escape(session.namespace()) + "/pods";
  }

  private String name() {
    return nameOf(pvc);
  }

  private static String nameOf(JsonObject object) {
    return object.stringOrEmpty("metadata", "name");
  }
}
