package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.PodGroups;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.volume.NodeDisk;

/**
 * Restores one PVC into its namespace, under its own name or another. If it exists, its data is
 * replaced, and the pods that use it are deleted. Running it again resumes. Used once, on a
 * platform thread.
 */
public final class ClaimRestorer {
  /**
   * What to restore, and where.
   *
   * @param nodes as for a {@linkplain VolumeOptions namespace}
   */
  public record Request(
      String namespace, String source, String target, Map<String, String> nodes) {}

  private final BackupContext context;
  private final ClusterApi api;
  private final BackupSource.Whole backup;
  private final Request request;
  private final ClaimVolumes volumes;
  private final String collection;

  public ClaimRestorer(BackupContext context, BackupSource.Whole backup, Request request) {
    this.context = context;
    this.api = context.api();
    this.backup = backup;
    this.request = request;
    this.volumes = new ClaimVolumes(context);
    this.collection = ClusterApi.in(request.namespace(), NamespaceContent.PVCS);
  }

  /** Returns the copy that it has restored. */
  public VolumeCopy run(NamespaceContent content) throws IOException {
    VolumeCopy copy = findCopy(content);
    Optional<Stored> saved =
        content.objects().stream()
            .filter(stored -> stored.resource().equals(NamespaceContent.PVCS))
            .filter(stored -> BackupPlan.handleOf(content.pvOf(stored)).equals(copy.handle()))
            .findFirst();
    String node = ClaimVolumes.nodeFor(copy, request.nodes());
    String mark = markPrefix() + context.host().now();
    JsonObject pvc = api.find(collection, request.target()).orElse(null);
    if (pvc == null) {
      var _ = volumes.requireNode(node);
      pvc = api.create(collection, newClaim(saved, copy, mark));
    }
    requireUsable(pvc);
    if (pvc.stringOrEmpty("spec", "volumeName").isEmpty()) {
      var _ = volumes.requireNode(node);
      // The version keeps a provisioner from binding the PVC at the same time.
      JsonObject metadata = JsonObject.of("resourceVersion", pvc.at("metadata", "resourceVersion"));
      api.merge(
          collection + "/" + request.target(), bind(JsonObject.of("metadata", metadata), mark));
      pvc = bind(pvc, mark);
    }
    String name = pvc.stringOrEmpty("spec", "volumeName");
    boolean isNew = isOwnHandle(pvc, name) && api.find(ClusterApi.PVS, name).isEmpty();
    JsonObject pv =
        isNew
            ? volumes.ensurePv(pvc, name, saved.map(content::pvOf).orElseGet(JsonObject::new), node)
            : requireOwnPv(pvc, name);
    fill(pv, copy, isNew);
    JsonObject annotations = new JsonObject().put(NamespaceRestorer.IN_PROGRESS, null);
    api.merge(
        collection + "/" + request.target(),
        JsonObject.of("metadata", JsonObject.of("annotations", annotations)));
    return copy;
  }

  /** Several PVCs may have had the name. The one that existed at the time is preferred. */
  private VolumeCopy findCopy(NamespaceContent content) throws IOException {
    String claim = request.namespace() + "/" + request.source();
    return content.objects().stream()
        .filter(stored ->
            stored.resource().equals(NamespaceContent.PVCS)
                && stored.name().equals(request.source()))
        .flatMap(stored -> backup.copyOf(BackupPlan.handleOf(content.pvOf(stored))).stream())
        .findFirst()
        .or(() ->
            backup
                .manifest()
                .allCopies()
                .filter(copy -> copy.claim().equals(claim))
                .max(Comparator.comparing(VolumeCopy::backup)))
        .orElseThrow(() ->
            new IOException(
                "backup %s has no copy of %s: '%s backup show' lists what a backup has"
                    .formatted(backup.id(), claim, ProgramName.NAME)));
  }

  private JsonObject newClaim(Optional<Stored> saved, VolumeCopy copy, String mark) {
    String size = copy.details().capacity().isEmpty() ? "1Gi" : copy.details().capacity();
    JsonObject plain =
        JsonObject.of("apiVersion", "v1", "kind", "PersistentVolumeClaim")
            .put(
                "spec",
                JsonObject.of("accessModes", JsonArray.of("ReadWriteOnce"))
                    .put("resources", JsonObject.of("requests", JsonObject.of("storage", size))));
    var rewriter = new ObjectRewriter(request.namespace(), request.namespace(), List.of());
    JsonObject pvc = saved.map(rewriter::rewrite).orElse(plain);
    if (saved.isEmpty() || !request.target().equals(request.source())) {
      // With the original's labels, a StatefulSet or Helm could take a copy for its own.
      pvc.put(
          "metadata", JsonObject.of("name", request.target(), "namespace", request.namespace()));
    }
    return bind(pvc, mark);
  }

  private String markPrefix() {
    return request.source() + " from " + backup.id() + " at ";
  }

  private static String markOf(JsonObject pvc) {
    return pvc.stringOrEmpty("metadata", "annotations", NamespaceRestorer.IN_PROGRESS);
  }

  private JsonObject bind(JsonObject pvc, String mark) {
    pvc.ensureObject("metadata")
        .ensureObject("annotations")
        .put(NamespaceRestorer.IN_PROGRESS, mark);
    pvc.ensureObject("spec").put("volumeName", handleFor(" " + mark));
    return pvc;
  }

  /** With an empty suffix, this is the handle that the restore of a namespace gives the PVC. */
  private String handleFor(String suffix) {
    JsonObject namespace = api.get(ClusterApi.NAMESPACES + "/" + request.namespace());
    return ClaimVolumes.handle(
        namespace.stringOrEmpty("metadata", "uid") + "/" + request.target() + suffix);
  }

  /** A tenant could name the deleted volume of another namespace, whose data or copies remain. */
  private boolean isOwnHandle(JsonObject pvc, String name) {
    return name.equals(handleFor(" " + markOf(pvc))) || name.equals(handleFor(""));
  }

  private void requireUsable(JsonObject pvc) throws IOException {
    if (!request.target().equals(request.source()) && !markOf(pvc).startsWith(markPrefix())) {
      throw new IOException("the PVC " + request.target() + " exists: choose another name");
    }
    if (pvc.objectOrEmpty("metadata").has("deletionTimestamp")) {
      throw new IOException(
          "the PVC %s is being deleted: stop its pods, or choose another name with --as"
              .formatted(request.target()));
    }
  }

  /** A tenant can name any PV in its PVC. Only the PV says whose it is. */
  private JsonObject requireOwnPv(JsonObject pvc, String name) throws IOException {
    JsonObject pv =
        (NodeDisk.isHandle(name) ? api.find(ClusterApi.PVS, name) : Optional.<JsonObject>empty())
            .orElseGet(JsonObject::new);
    JsonObject owner = pv.objectOrEmpty("spec", "claimRef");
    String uid = pvc.stringOrEmpty("metadata", "uid");
    if (!BackupPlan.handleOf(pv).equals(name)
        || !request.namespace().equals(owner.string("namespace"))
        || !request.target().equals(owner.string("name"))
        || !uid.equals(owner.string("uid", uid))) {
      throw new IOException(
          "the PVC %s has no volume of its own on a node's disk: delete it, or choose another name with --as"
              .formatted(request.target()));
    }
    return pv;
  }

  private void fill(JsonObject pv, VolumeCopy copy, boolean isNew) throws IOException {
    List<String> bare =
        pods().stream()
            .filter(pod -> !RestoreOrder.hasController(pod))
            .map(pod -> pod.stringOrEmpty("metadata", "name"))
            .toList();
    NodeTask.Restored restored =
        volumes.fill(
            pv, backup, copy, bare.isEmpty() ? NodeTask.IfExists.REPLACE : NodeTask.IfExists.KEEP);
    if (restored == null && isNew) {
      return;
    } else if (restored == null) {
      throw new IOException(
          "node %s cannot replace a volume's data: upgrade it to this release"
              .formatted(ClaimVolumes.nodeOf(pv)));
    } else if (!restored.isNew()) {
      throw new IOException(
          "the data is unchanged, because nothing would recreate these pods: delete them first: "
              + String.join(", ", bare));
    } else if (!restored.replaced().isEmpty()) {
      context
          .progress()
          .accept(
              "%s: the replaced data is in %s. Delete it later."
                  .formatted(ClaimVolumes.nodeOf(pv), ErrorText.oneLine(restored.replaced())));
    }
    // An interrupted run may have replaced the data already.
    for (JsonObject pod : bare.isEmpty() ? pods() : List.<JsonObject>of()) {
      String name = pod.stringOrEmpty("metadata", "name");
      api.delete(
          ClusterApi.in(request.namespace(), "pods") + "/" + name,
          pod.stringOrEmpty("metadata", "uid"));
      context
          .progress()
          .accept("deleted pod " + name + ", so that it starts with the restored data");
    }
  }

  private List<JsonObject> pods() {
    String claim = request.namespace() + "/" + request.target();
    return api.list(
        ClusterApi.in(request.namespace(), "pods"),
        "",
        pod -> PodGroups.claimsOf(pod).contains(claim));
  }
}
