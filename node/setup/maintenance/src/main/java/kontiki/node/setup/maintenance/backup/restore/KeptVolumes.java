package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.HttpClusterApi;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.volume.VolumeOwner;

/**
 * The data that nodes still keep of a deleted namespace's PVCs.
 *
 * @param byClaim the last deleted volume of each PVC's name, as the API server lists it
 */
record KeptVolumes(SortedMap<String, JsonObject> byClaim) {
  static final KeptVolumes NONE = new KeptVolumes(Collections.emptySortedMap());

  /** Throws if a node that may have newer data than the backup does not respond. */
  static KeptVolumes list(ClusterApi api, JsonObject namespace) throws IOException {
    JsonObject list = api.get("/deletedvolumes/v1");
    if (!list.strings("failedNodes").isEmpty() || list.bool("truncated")) {
      throw new IOException(
          "the list of kept volumes is incomplete, so nothing was changed: start or remove these"
              + " nodes: "
              + String.join(", ", list.strings("failedNodes")));
    }
    SortedMap<String, JsonObject> byClaim = new TreeMap<>();
    list.objects("items").stream()
        .filter(item ->
            item.stringOrEmpty("namespaceUid").equals(namespace.stringAt("metadata", "uid")))
        .sorted(Comparator.comparing(item -> item.stringOrEmpty("deleted")))
        .forEach(item -> byClaim.put(item.stringOrEmpty("pvc", "metadata", "name"), item));
    return new KeptVolumes(byClaim);
  }

  Optional<JsonObject> find(String claim) {
    return Optional.ofNullable(byClaim.get(claim));
  }

  /** Adds the PVCs that were created after the backup, and takes over the others' last sizes. */
  List<Stored> withClaims(List<Stored> objects) {
    SortedMap<String, JsonObject> added = new TreeMap<>(byClaim);
    List<Stored> all = new ArrayList<>();
    for (Stored stored : objects) {
      JsonObject kept =
          stored.resource().equals(NamespaceContent.PVCS) ? added.remove(stored.name()) : null;
      JsonObject object = kept == null ? stored.object() : stored.object().deepCopy();
      if (kept != null) {
        object.ensureObject("spec").put("resources", kept.at("pvc", "spec", "resources"));
      }
      all.add(new Stored(stored.resource(), object));
    }
    for (JsonObject kept : added.values()) {
      JsonObject pvc = kept.objectOrEmpty("pvc").deepCopy();
      all.add(
          new Stored(
              NamespaceContent.PVCS,
              pvc.put("apiVersion", "v1").put("kind", "PersistentVolumeClaim")));
    }
    return all;
  }

  /** Makes a kept volume the directory of a new one, as an administrator may for any namespace. */
  static void take(ClusterApi api, JsonObject kept, String handle) {
    api.put(
        "%s/%s/proxy/disks/%s/restore/%s"
            .formatted(
                ClusterApi.NODES,
                kept.get("node"),
                handle,
                HttpClusterApi.encode(kept.stringOrEmpty("volume"))),
        VolumeOwner.of(kept).toJson());
  }
}
