package kontiki.orchestrator.cli.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/**
 * Lists and purges the volumes that nodes keep of deleted PVCs and of replaced volumes, and builds
 * the PVC that restores one. The node, not this class, decides whether a PVC gets the data.
 * Thread-safe.
 *
 * @param namespace empty for all namespaces
 */
public record DeletedVolumeClient(CtlApiConnection session, String namespace) {
  private static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

  /** One item of the API server's list. */
  public record DeletedVolume(JsonObject json) {
    public String volume() {
      return json.stringOrEmpty("volume");
    }

    public String node() {
      return json.stringOrEmpty("node");
    }

    public String namespace() {
      return json.stringOrEmpty("pvc", "metadata", "namespace");
    }

    public String pvcName() {
      return json.stringOrEmpty("pvc", "metadata", "name");
    }

    public String size() {
      return VolumeOwner.of(json).size();
    }

    public String deleted() {
      return json.stringOrEmpty("deleted");
    }

    /** Returns an empty string if the data is kept until it is purged. */
    public String expires() {
      return json.stringOrEmpty("expires");
    }

    /** Returns whether a restore or an undo has replaced the data, and no PVC was deleted. */
    public boolean isReplaced() {
      return json.has("replaces");
    }

    /** Returns why the node keeps the data: deleted, replaced or moved. */
    public String reason() {
      return isReplaced() ? "replaced" : json.bool("moved") ? "moved" : "deleted";
    }

    String pvcUid() {
      return VolumeOwner.of(json).pvcUid();
    }

    /** False if the volume's namespace has been deleted. */
    public boolean isRestorable() {
      return json.bool("restorable");
    }

    /** Returns a new PVC that has this volume as its data source. */
    public JsonObject pvcToCreate() {
      JsonObject pvc = JsonObject.of("apiVersion", "v1", "kind", "PersistentVolumeClaim");
      JsonObject metadata = json.objectOrEmpty("pvc", "metadata").deepCopy();
      metadata.remove("uid");
      metadata.ensureObject("annotations").put(Claims.SELECTED_NODE, node());
      JsonObject source =
          JsonObject.of("apiGroup", NodeDisk.DRIVER, "kind", NodeDisk.DELETED_VOLUME)
              .put("name", volume());
      return pvc.put("metadata", metadata)
          .put("spec", json.objectOrEmpty("pvc", "spec").deepCopy().put("dataSourceRef", source));
    }
  }

  /**
   * @param volumes oldest first
   * @param warning why volumes may be missing, or empty
   */
  public record Listing(List<DeletedVolume> volumes, String warning) {
    /** Returns the error for a PVC that has no volume in this list. */
    public IllegalArgumentException notKept(String name) {
      return new IllegalArgumentException(
          "no data is kept for \"%s\": it has expired, was purged or freed, or belongs to an earlier namespace of this name. If the PVC was deleted seconds ago, try again%s"
              .formatted(name, warning.isEmpty() ? "" : ". Also, " + warning));
    }
  }

  /** Returns the deleted volume that a new PVC restores, or an empty string. */
  public static String restoredVolume(JsonObject object) {
    JsonObject source = object.objectOrEmpty("spec", "dataSourceRef");
    return source.stringOrEmpty("apiGroup").equals(NodeDisk.DRIVER)
            && object.stringOrEmpty("spec", "volumeName").isEmpty()
        ? source.stringOrEmpty("name")
        : "";
  }

  private String path() {
    return "/deletedvolumes/v1"
        + (namespace.isEmpty() ? "" : "/namespaces/" + ApiRequest.escape(namespace));
  }

  public Listing list() {
    return list(false);
  }

  /** Like {@link #list}, but also with the old copies of volumes that have moved. */
  public Listing listWithMoved() {
    return list(true);
  }

  private Listing list(boolean withMoved) {
    JsonObject response = session.get(path());
    List<JsonObject> items = new ArrayList<>(response.objects("items"));
    items.addAll(withMoved ? response.objects("moved") : List.of());
    List<String> failed = response.strings("failedNodes");
    String warning = response.bool("truncated") ? "the list is too long to show whole" : "";
    if (!failed.isEmpty()) {
      warning =
          "these nodes are unreachable or do not keep deleted volumes: "
              + String.join(", ", failed);
    }
    return new Listing(
        items.stream()
            .map(DeletedVolume::new)
            .sorted(Comparator.comparing(DeletedVolume::deleted))
            .toList(),
        warning);
  }

  /** Like {@link #list}, but empty if the server lacks the feature or the user may not list. */
  public Listing listIfAvailable() {
    try {
      return list();
    } catch (ApiException e) {
      if (e.code() != 404 && !e.isForbidden()) {
        throw e;
      }
      return new Listing(List.of(), "deleted volumes cannot be listed: " + e.getMessage());
    }
  }

  public void purge(DeletedVolume volume) {
    send("DELETE", volume);
  }

  /** Gives replaced data back to its PVC. The node keeps the PVC's current data in its place. */
  void undo(DeletedVolume volume) {
    send("POST", volume);
  }

  private void send(String method, DeletedVolume volume) {
    String query =
        "?node=%s&volume=%s"
            .formatted(ApiRequest.escape(volume.node()), ApiRequest.escape(volume.volume()));
    session.send(method, path() + query, CtlApiConnection.JSON, new JsonObject());
  }

  /**
   * Returns the deleted volume of the PVCs with a name.
   *
   * @param volume selects one of several, or replaced data; may be empty
   * @throws IllegalArgumentException if there is none, or more than one
   */
  public DeletedVolume find(String pvcName, String volume) {
    Listing listing = list();
    List<DeletedVolume> found =
        listing.volumes().stream()
            .filter(each -> each.pvcName().equals(pvcName))
            .filter(each -> volume.isEmpty() ? !each.isReplaced() : each.volume().equals(volume))
            .toList();
    if (found.isEmpty()) {
      throw listing.notKept(volume.isEmpty() ? pvcName : volume);
    }
    if (volume.isEmpty() && found.size() > 1) {
      throw new IllegalArgumentException(
          "several deleted PVCs had the name \"%s\": choose one with --volume: %s"
              .formatted(
                  pvcName,
                  found.stream()
                      .map(each -> each.volume() + " (deleted " + each.deleted() + ")")
                      .collect(Collectors.joining(", "))));
    }
    return found.getLast();
  }

  /**
   * Returns the deleted volume of a past PVC, or empty if the PVC can be recreated as it was.
   *
   * @throws IllegalArgumentException if its volume was on a node's disk and is gone
   */
  Optional<DeletedVolume> findFor(JsonObject pvc) {
    Listing listing = listIfAvailable();
    String uid = pvc.stringOrEmpty("metadata", "uid");
    Optional<DeletedVolume> found =
        listing.volumes().stream()
            .filter(each -> !each.isReplaced() && each.pvcUid().equals(uid))
            .findFirst();
    String volume = pvc.stringOrEmpty("spec", "volumeName");
    if (found.isEmpty()
        && NodeDisk.isHandle(volume)
        && pvc.stringOrEmpty("metadata", "annotations", PROVISIONER).equals(NodeDisk.DRIVER)
        && !isRetained(volume)) {
      throw listing.notKept(pvc.stringOrEmpty("metadata", "name"));
    }
    return found;
  }

  /** A user who may not read PVs could not bind a retained one again either. */
  private boolean isRetained(String volume) {
    try {
      return session
          .find("/api/v1/persistentvolumes/" + volume)
          .filter(pv -> pv.stringOrEmpty("spec", "persistentVolumeReclaimPolicy").equals("Retain"))
          .isPresent();
    } catch (ApiException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      return false;
    }
  }
}
