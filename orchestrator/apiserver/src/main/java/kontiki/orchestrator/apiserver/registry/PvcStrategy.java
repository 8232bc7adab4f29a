package kontiki.orchestrator.apiserver.registry;

import java.time.Instant;
import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the initial phase of a PVC, and keeps its two data source fields in sync. */
final class PvcStrategy implements ResourceStrategy {
  private static final String SOURCE = "dataSource";
  private static final String SOURCE_REF = "dataSourceRef";

  @Override
  public void prepareForCreate(JsonObject pvc, Instant now) {
    pvc.put("status", JsonObject.of("phase", "Pending"));
    syncDataSources(pvc.ensureObject("spec"), new JsonObject());
  }

  @Override
  public void prepareForUpdate(JsonObject pvc, JsonObject old) {
    syncDataSources(pvc.ensureObject("spec"), old.objectOrEmpty("spec"));
  }

  private static void syncDataSources(JsonObject spec, JsonObject oldSpec) {
    JsonObject source = spec.object(SOURCE);
    boolean inUse = oldSpec.has(SOURCE) || oldSpec.has(SOURCE_REF) || spec.has(SOURCE_REF);
    if (source != null && !inUse && !isPvcOrSnapshot(source)) {
      // Only dataSourceRef takes other kinds. Kubernetes has always ignored them here.
      spec.remove(SOURCE);
    }
    copy(spec, SOURCE, SOURCE_REF);
    copy(spec, SOURCE_REF, SOURCE);
  }

  private static boolean isPvcOrSnapshot(JsonObject source) {
    String kind = source.string("kind", "");
    return switch (source.string("apiGroup", "")) {
      case "" -> kind.equals("PersistentVolumeClaim");
      case "snapshot.storage.k8s.io" -> kind.equals("VolumeSnapshot");
      default -> false;
    };
  }

  private static void copy(JsonObject spec, String from, String to) {
    JsonObject source = spec.object(from);
    if (source != null && !spec.has(to) && source.string("namespace", "").isEmpty()) {
      JsonObject copy = source.deepCopy();
      copy.remove("namespace");
      spec.put(to, copy);
    }
  }

  @Override
  public boolean returnsDeletedObject() {
    return true;
  }
}
