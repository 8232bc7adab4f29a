package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.cli.DataLoss;
import kontiki.base.text.Units;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeTask;
import kontiki.node.setup.maintenance.backup.PodGroups;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.node.setup.maintenance.backup.restore.VolumeOptions.Choice;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeDisk;

/**
 * Restores one PVC into its namespace, under its own name or another. If it exists, its data is
 * replaced, and the pods that use it are deleted. If it was deleted and its node still keeps its
 * data, it gets that. Running it again resumes. Used once, on a platform thread.
 */
public final class ClaimRestorer {
  /** Ends the mark of a PVC that gets kept data, which a repeated run must not replace. */
  private static final String WITH_KEPT_DATA = " with kept data";

  /** What to restore, and where. */
  public record Request(String namespace, String source, String target, VolumeOptions volumes) {}

  /** Asks the user before data is destroyed, and throws unless the user accepts. */
  public interface LossPrompt {
    void confirm(DataLoss.Item loss) throws IOException;
  }

  private final BackupContext context;
  private final ClusterApi api;
  private final BackupSource.Whole backup;
  private final Request request;
  private final ClaimVolumes volumes;
  private final TargetNodes targets;
  private final String collection;

  public ClaimRestorer(BackupContext context, BackupSource.Whole backup, Request request) {
    this.context = context;
    this.api = context.api();
    this.backup = backup;
    this.request = request;
    this.volumes = new ClaimVolumes(context);
    this.targets = new TargetNodes(context, request.volumes());
    this.collection = ClusterApi.in(request.namespace(), NamespaceContent.PVCS);
  }

  /** Returns the copy that it has restored, or empty if the PVC has got its newer data. */
  public Optional<VolumeCopy> run(NamespaceContent content, LossPrompt prompt) throws IOException {
    VolumeCopy copy = findCopy(content);
    Optional<JsonObject> pvc = api.find(collection, request.target());
    Optional<JsonObject> pv = pvc.isEmpty() ? Optional.empty() : findPv(pvc.get());
    boolean hasData = false;
    if (pv.isPresent()) {
      targets.pin(pv.get(), copy.node(), "restore a new PVC with --as, or delete this one first");
      hasData = targets.hasDirectory(pv.get());
    }
    boolean isResumed = pvc.filter(found -> markOf(found).startsWith(markPrefix())).isPresent();
    boolean hasKeptData =
        hasData
            && isResumed
            && markOf(pvc.orElseThrow()).endsWith(WITH_KEPT_DATA)
            && request.volumes().choice() != Choice.BACKUP;
    Optional<KeptData> kept =
        hasKeptData ? Optional.empty() : chooseKeptData(content, copy, pv, hasData);
    if (kept.isPresent()) {
      restoreKeptData(content, copy, pvc, pv, kept.get());
    } else if (pv.isEmpty()) {
      String node = targets.place(copy);
      targets.check("--to-node");
      fill(createPv(content, copy, bindClaim(content, copy, pvc, Optional.empty()), node), copy);
    } else if (!hasKeptData) {
      targets.add(ClaimVolumes.nodeOf(pv.get()), copy);
      targets.check("--as and --to-node");
      if (hasData) {
        checkReplacement(pv.get(), copy, prompt);
      }
      fill(pv.get(), copy);
    }
    JsonObject annotations = new JsonObject().put(NamespaceRestorer.IN_PROGRESS, null);
    api.merge(
        collection + "/" + request.target(),
        JsonObject.of("metadata", JsonObject.of("annotations", annotations)));
    return hasKeptData || kept.isPresent() ? Optional.empty() : Optional.of(copy);
  }

  /** Returns the PV of an existing PVC, or empty if this restore may create one. */
  private Optional<JsonObject> findPv(JsonObject pvc) throws IOException {
    requireUsable(pvc);
    String name = pvc.stringOrEmpty("spec", "volumeName");
    return name.isEmpty() || (isOwnHandle(pvc, name) && api.find(ClusterApi.PVS, name).isEmpty())
        ? Optional.empty()
        : Optional.of(requireOwnPv(pvc, name));
  }

  private Optional<KeptData> chooseKeptData(
      NamespaceContent content, VolumeCopy copy, Optional<JsonObject> pv, boolean hasData)
      throws IOException {
    VolumeOptions options = request.volumes();
    boolean isCopy = !request.source().equals(request.target());
    // Without the annotation, a pod can create an empty directory at any time.
    boolean isInPlace = !isCopy && pv.isPresent() && (hasData || !BackupPlan.hasData(pv.get()));
    if (isInPlace && (options.choice() == Choice.KEPT || !options.volumes().isEmpty())) {
      throw new IOException(
          "the PVC %s exists, so it cannot get the data of a deleted one: delete it first"
              .formatted(request.target()));
    }
    boolean hasSavedVolume = pv.map(BackupPlan::handleOf).equals(Optional.of(copy.handle()));
    if ((isInPlace && hasSavedVolume)
        || (isCopy && api.find(collection, request.source()).isPresent())) {
      return Optional.empty();
    }
    String obstacle =
        isCopy
            ? "Omit --as to get that data"
            : isInPlace ? "Delete the PVC that has this name now to get that data" : "";
    var query =
        new KeptVolumes.Query(
            request.namespace(),
            request.source()::equals,
            Map.of(request.source(), copy),
            obstacle);
    return Optional.ofNullable(
        new KeptVolumes(context, backup, content, options, query)
            .choose(false)
            .get(request.source()));
  }

  private void restoreKeptData(
      NamespaceContent content,
      VolumeCopy copy,
      Optional<JsonObject> pvc,
      Optional<JsonObject> pv,
      KeptData data)
      throws IOException {
    targets.pin(data);
    targets.check("--to-node");
    if (pv.isPresent()) {
      ClaimVolumes.requireSameNode(pv.get(), data);
      data.moveTo(context, pv.get());
    } else if (!data.isRetainedPv()) {
      JsonObject bound = bindClaim(content, copy, pvc, Optional.of(data));
      data.moveTo(context, createPv(content, copy, bound, data.node()));
    } else if (pvc.filter(found -> !found.stringOrEmpty("spec", "volumeName").isEmpty())
        .isEmpty()) {
      var _ = api.get(ClusterApi.NAMESPACES + "/" + request.namespace());
      ReleasedPvs.reserve(context, data.retainedPv());
      var _ = bindClaim(content, copy, pvc, Optional.of(data));
    } else {
      throw new IOException(
          "the PVC cannot get the newer data of %s, because it names another volume: delete the PVC first, or use --backup-volumes"
              .formatted(data));
    }
  }

  /** Returns the PVC with the name of its volume. Creates or changes it if needed. */
  private JsonObject bindClaim(
      NamespaceContent content,
      VolumeCopy copy,
      Optional<JsonObject> existing,
      Optional<KeptData> kept) {
    String mark = markPrefix() + context.host().now() + (kept.isPresent() ? WITH_KEPT_DATA : "");
    String volume =
        kept.filter(KeptData::isRetainedPv)
            .map(KeptData::volume)
            .orElseGet(() -> handleFor(" " + mark));
    if (existing.isEmpty()) {
      JsonObject pvc = newClaim(saved(content, copy), copy);
      kept.map(data -> data.item().at("pvc", "spec", "resources"))
          .ifPresent(lastSize -> pvc.ensureObject("spec").put("resources", lastSize));
      return api.create(collection, bind(pvc, mark, volume));
    }
    JsonObject pvc = existing.get();
    if (pvc.stringOrEmpty("spec", "volumeName").isEmpty()) {
      // The version keeps a provisioner from binding the PVC at the same time.
      JsonObject metadata = JsonObject.of("resourceVersion", pvc.at("metadata", "resourceVersion"));
      api.merge(
          collection + "/" + request.target(),
          bind(JsonObject.of("metadata", metadata), mark, volume));
      return bind(pvc, mark, volume);
    }
    return pvc;
  }

  private JsonObject createPv(
      NamespaceContent content, VolumeCopy copy, JsonObject pvc, String node) throws IOException {
    JsonObject original = saved(content, copy).map(content::pvOf).orElseGet(JsonObject::new);
    return volumes.ensurePv(pvc, pvc.stringOrEmpty("spec", "volumeName"), original, node);
  }

  /** Returns the PVC that had the copied volume, unless it was deleted before the backup. */
  private static Optional<Stored> saved(NamespaceContent content, VolumeCopy copy) {
    return content.objects().stream()
        .filter(stored -> stored.resource().equals(NamespaceContent.PVCS))
        .filter(stored -> BackupPlan.handleOf(content.pvOf(stored)).equals(copy.handle()))
        .findFirst();
  }

  private void checkReplacement(JsonObject pv, VolumeCopy copy, LossPrompt prompt)
      throws IOException {
    List<String> bare = podsWithoutController();
    if (!bare.isEmpty()) {
      throw notRecreated(bare);
    }
    String node = ClaimVolumes.nodeOf(pv);
    Optional<String> reason = targets.whyReplacedDataIsLost(node, copy);
    if (reason.isPresent()) {
      prompt.confirm(
          new DataLoss.Item(
              "the current data of the PVC %s/%s (capacity %s), because %s"
                  .formatted(
                      request.namespace(),
                      request.target(),
                      pv.stringOrEmpty("spec", "capacity", "storage"),
                      reason.get())));
    }
  }

  private static IOException notRecreated(List<String> pods) {
    return new IOException(
        "the data is unchanged, because nothing would recreate these pods: delete them first: "
            + String.join(", ", pods));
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
                "backup %s has no copy of %s: '%s backup show' lists what a backup has, and '%3$s ctl claims --deleted' what the nodes still keep"
                    .formatted(backup.id(), claim, ProgramName.NAME)));
  }

  private JsonObject newClaim(Optional<Stored> saved, VolumeCopy copy) {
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
    return pvc;
  }

  private String markPrefix() {
    return request.source() + " from " + backup.id() + " at ";
  }

  private static String markOf(JsonObject pvc) {
    return pvc.stringOrEmpty("metadata", "annotations", NamespaceRestorer.IN_PROGRESS);
  }

  private static JsonObject bind(JsonObject pvc, String mark, String volume) {
    pvc.ensureObject("metadata")
        .ensureObject("annotations")
        .put(NamespaceRestorer.IN_PROGRESS, mark);
    pvc.ensureObject("spec").put("volumeName", volume);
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

  private void fill(JsonObject pv, VolumeCopy copy) throws IOException {
    List<String> bare = podsWithoutController();
    NodeTask.Restored restored =
        volumes.fill(
            pv,
            backup,
            copy,
            bare.isEmpty() ? NodeTask.IfExists.REPLACE : NodeTask.IfExists.KEEP,
            request.volumes());
    if (!restored.isNew()) {
      throw notRecreated(bare);
    } else if (!restored.replaced().isEmpty() && ClaimVolumes.isInPlace(pv, copy)) {
      context
          .progress()
          .accept(ErrorText.oneLine("the replaced data is in " + restored.replaced()));
    } else if (!restored.replaced().isEmpty()) {
      reportReplacedData(ClaimVolumes.nodeOf(pv), restored.replaced());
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

  private void reportReplacedData(String node, String directory) throws IOException {
    Optional<Duration> time = targets.disk(node).map(VolumeDisk::keepsDataFor);
    if (time.isEmpty()) {
      context
          .progress()
          .accept("%s: the replaced data is in %s".formatted(node, ErrorText.oneLine(directory)));
    } else if (time.get().isPositive()) {
      context
          .progress()
          .accept(
              "%s keeps the replaced data for %s: '%s ctl undo pvc/%s -n %s' brings it back"
                  .formatted(
                      node,
                      Units.formatAge(time.get()),
                      ProgramName.NAME,
                      request.target(),
                      request.namespace()));
    }
  }

  private List<String> podsWithoutController() {
    return pods().stream()
        .filter(pod -> !RestoreOrder.hasController(pod))
        .map(pod -> pod.stringOrEmpty("metadata", "name"))
        .toList();
  }

  private List<JsonObject> pods() {
    String claim = request.namespace() + "/" + request.target();
    return api.list(
        ClusterApi.in(request.namespace(), "pods"),
        "",
        pod -> PodGroups.claimsOf(pod).contains(claim));
  }
}
