package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.restore.NamespaceRestorer.Request;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;

/** Restores the PVCs of a namespace, with their PVs and data. Used once, on a platform thread. */
final class NamespaceVolumes {
  private final BackupContext context;
  private final BackupSource backup;
  private final NamespaceContent content;
  private final Request request;
  private final KeptVolumes kept;
  private final ClaimVolumes volumes;
  private final List<String> failures = new ArrayList<>();

  private NamespaceVolumes(
      BackupContext context,
      BackupSource backup,
      NamespaceContent content,
      Request request,
      KeptVolumes kept) {
    this.context = context;
    this.backup = backup;
    this.content = content;
    this.request = request;
    this.kept = kept;
    this.volumes = new ClaimVolumes(context);
  }

  /** Throws if the volumes cannot be restored as requested. Changes nothing. */
  static NamespaceVolumes check(
      BackupContext context, BackupSource backup, NamespaceContent content, Request request)
      throws IOException {
    for (String node : request.volumes().nodes().values()) {
      var _ = new ClaimVolumes(context).requireNode(node);
    }
    KeptVolumes kept =
        request.volumes().usesKeptVolumes()
            ? KeptVolumes.list(context.api(), content.namespace())
            : KeptVolumes.NONE;
    return new NamespaceVolumes(context, backup, content, request, kept);
  }

  /** Returns the objects of the backup, and the newer PVCs whose data the nodes keep. */
  List<Stored> objects() {
    return kept.withClaims(content.objects());
  }

  /** Returns which volumes are not restored so far, and why. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  /**
   * Returns whether the PVC exists. Otherwise a StatefulSet would create an empty one.
   *
   * @param pvc the PVC as it is to be created; this chooses its volume
   * @param create creates the PVC, and returns whether that has succeeded
   */
  boolean restore(Stored claim, JsonObject pvc, String namespaceUid, Predicate<JsonObject> create) {
    String handle = ClaimVolumes.handle(namespaceUid + "/" + claim.name());
    JsonObject original = content.pvOf(claim);
    Optional<JsonObject> keptVolume = kept.find(claim.name());
    Optional<VolumeCopy> copy = backup.copyOf(BackupPlan.handleOf(original));
    boolean isOwnClass = !BackupPlan.handleOf(original).isEmpty();
    if (keptVolume.isPresent() || copy.isPresent()) {
      pvc.ensureObject("spec").put("volumeName", handle);
      if (!create.test(pvc)) {
        return false;
      }
      try {
        if (keptVolume.isPresent()) {
          takeKept(pvc, original, keptVolume.get());
        } else {
          restoreData(pvc, original, copy.orElseThrow());
        }
      } catch (IOException | ApiException failed) {
        failures.add(ErrorText.oneLine(claim.toString()) + ": " + ErrorText.of(failed));
      }
      return true;
    } else if (isOwnClass && !BackupPlan.hasData(original)) {
      pvc.ensureObject("spec").remove("volumeName");
    } else if (isOwnClass && backup instanceof BackupSource.Whole && !BackupPlan.isExcluded(pvc)) {
      pvc.ensureObject("spec").put("volumeName", handle);
      failures.add(claim + ": the backup has no copy of its data, so it stays Pending");
    } else if (!original.isEmpty()) {
      warn(
          "the backup has no data for PVC %s. It stays Pending until PV %s is available; recreate it to start empty."
              .formatted(claim.name(), original.stringOrEmpty("metadata", "name")));
    }
    return create.test(pvc);
  }

  private void warn(String warning) {
    context.progress().accept("warning: " + ErrorText.oneLine(warning));
  }

  private void restoreData(JsonObject pvc, JsonObject original, VolumeCopy copy)
      throws IOException {
    // After an interruption, the PV keeps the node that it has.
    JsonObject pv =
        volumes.ensurePv(
            pvc,
            pvc.stringOrEmpty("spec", "volumeName"),
            original,
            ClaimVolumes.nodeFor(copy, request.volumes().nodes()));
    var _ = volumes.fill(pv, (BackupSource.Whole) backup, copy, NodeTask.IfExists.KEEP);
  }

  private void takeKept(JsonObject pvc, JsonObject original, JsonObject kept) throws IOException {
    String handle = pvc.stringOrEmpty("spec", "volumeName");
    String node = kept.stringOrEmpty("node");
    var _ = volumes.ensurePv(pvc, handle, original, node);
    KeptVolumes.take(context.api(), kept, handle);
    context
        .progress()
        .accept(
            "%s: took back %s, as it was deleted at %s"
                .formatted(node, BackupPlan.key(pvc), kept.get("deleted")));
  }
}
