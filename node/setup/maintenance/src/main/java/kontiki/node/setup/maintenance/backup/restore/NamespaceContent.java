package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A namespace as a backup has it. Pure.
 *
 * @param namespace the Namespace itself; empty if the backup lacks it
 * @param pvs all PVs of the cluster, by name
 */
public record NamespaceContent(
    JsonObject namespace, List<Stored> objects, Map<String, JsonObject> pvs) {
  static final String PVCS = "persistentvolumeclaims";
  private static final String PVS = "persistentvolumes";
  static final String NAMESPACES = "namespaces";

  public static NamespaceContent read(ClusterBackup.Content content, String name)
      throws IOException {
    List<Stored> found = new ArrayList<>();
    StoredObjects.read(
        content,
        (resource, in) -> in.equals(name) || resource.equals(NAMESPACES) || resource.equals(PVS),
        found::add);
    return of(found, name);
  }

  public static NamespaceContent of(List<Stored> all, String name) {
    JsonObject namespace = new JsonObject();
    List<Stored> objects = new ArrayList<>();
    Map<String, JsonObject> pvs = new HashMap<>();
    for (Stored stored : all) {
      if (stored.resource().equals(PVS)) {
        pvs.put(stored.name(), stored.object());
      } else if (stored.resource().equals(NAMESPACES) && stored.name().equals(name)) {
        namespace = stored.object();
      } else if (stored.object().stringOrEmpty("metadata", "namespace").equals(name)) {
        objects.add(stored);
      }
    }
    return new NamespaceContent(namespace, objects, pvs);
  }

  /** Returns the PV of a PVC, or an empty object. */
  JsonObject pvOf(Stored pvc) {
    JsonObject pv =
        pvs.getOrDefault(pvc.object().stringOrEmpty("spec", "volumeName"), new JsonObject());
    // A tenant can name any PV in its PVC. Only the PV says whose it is.
    return pv.stringOrEmpty("spec", "claimRef", "uid").equals(pvc.uid()) ? pv : new JsonObject();
  }
}
