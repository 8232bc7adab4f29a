package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.maintenance.backup.BackupContext;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ClusterApi;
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
  private final ClaimVolumes volumes;
  private final List<String> failures = new ArrayList<>();

  // The plan, by the names of the PVCs.
  private final Map<String, VolumeCopy> copies = new HashMap<>();
  private final Map<String, String> nodes = new HashMap<>();
  private final SortedMap<String, KeptData> kept = new TreeMap<>();
  private final Map<String, JsonObject> retainedPvs = new HashMap<>();
  private final Set<String> completed = new HashSet<>();

  private NamespaceVolumes(
      BackupContext context, BackupSource backup, NamespaceContent content, Request request) {
    this.context = context;
    this.backup = backup;
    this.content = content;
    this.request = request;
    this.volumes = new ClaimVolumes(context);
  }

  /** Throws if the volumes cannot be restored as requested. Changes nothing. */
  static NamespaceVolumes check(
      BackupContext context, BackupSource backup, NamespaceContent content, Request request)
      throws IOException {
    NamespaceVolumes volumes = new NamespaceVolumes(context, backup, content, request);
    volumes.plan();
    return volumes;
  }

  private void plan() throws IOException {
    List<Stored> claims = RestoreOrder.of(content.objects()).claims();
    for (Stored claim : claims) {
      backup
          .copyOf(BackupPlan.handleOf(content.pvOf(claim)))
          .ifPresent(copy -> copies.put(claim.name(), copy));
    }
    TargetNodes targets = new TargetNodes(context, request.volumes());
    Optional<JsonObject> partial = partialNamespace();
    Map<String, JsonObject> unfilled =
        partial.isEmpty() ? Map.of() : inspectEarlierRun(partial.get(), targets);
    chooseKeptData(partial.isPresent());
    for (KeptData data : kept.values()) {
      targets.pin(data);
      if (unfilled.containsKey(data.claim())) {
        ClaimVolumes.requireSameNode(unfilled.get(data.claim()), data);
      } else if (data.isRetainedPv()) {
        retainedPvs.put(data.claim(), data.retainedPv());
      }
    }
    for (Stored claim : claims) {
      VolumeCopy copy = copies.get(claim.name());
      JsonObject pv = unfilled.get(claim.name());
      if (copy == null || kept.containsKey(claim.name()) || completed.contains(claim.name())) {
        continue;
      }
      if (pv == null) {
        nodes.put(claim.name(), targets.place(copy));
      } else {
        nodes.put(claim.name(), ClaimVolumes.nodeOf(pv));
        targets.add(ClaimVolumes.nodeOf(pv), copy);
      }
    }
    targets.check("--to-node");
    if (!isCopy()) {
      findStaticPvs(claims);
    }
  }

  private boolean isCopy() {
    return !request.source().equals(request.target());
  }

  /** Returns the namespace that an interrupted restore has left. */
  private Optional<JsonObject> partialNamespace() throws IOException {
    Optional<JsonObject> found = context.api().find(ClusterApi.NAMESPACES, request.target());
    JsonObject metadata = found.orElseGet(JsonObject::new).objectOrEmpty("metadata");
    if (metadata.has("deletionTimestamp")) {
      throw new IOException(
          "the namespace %s is being deleted: wait for that, or choose another name with --as"
              .formatted(request.target()));
    } else if (found.isPresent()
        && !metadata.objectOrEmpty("annotations").has(NamespaceRestorer.IN_PROGRESS)) {
      throw new IOException(
          "the namespace %s exists: delete it, or choose another name with --as"
              .formatted(request.target()));
    }
    return found;
  }

  /** Finds the PVCs that need nothing more, and returns the PVs that still lack their data. */
  private Map<String, JsonObject> inspectEarlierRun(JsonObject namespace, TargetNodes targets)
      throws IOException {
    Map<String, JsonObject> unfilled = new HashMap<>();
    for (JsonObject pvc :
        context.api().list(ClusterApi.in(request.target(), NamespaceContent.PVCS))) {
      String name = pvc.stringOrEmpty("metadata", "name");
      String handle = handle(namespace.stringOrEmpty("metadata", "uid"), name);
      Optional<JsonObject> pv = context.api().find(ClusterApi.PVS, handle);
      if (!handle.equals(pvc.stringAt("spec", "volumeName"))) {
        completed.add(name);
      } else if (pv.isPresent()) {
        VolumeCopy copy = copies.get(name);
        targets.pin(
            pv.get(),
            copy == null ? ClaimVolumes.nodeOf(pv.get()) : copy.node(),
            "delete the partly restored namespace first, or omit that flag");
        if (targets.hasDirectory(pv.get())) {
          completed.add(name);
        } else {
          unfilled.put(name, pv.get());
        }
      }
    }
    return unfilled;
  }

  private void chooseKeptData(boolean isResumed) throws IOException {
    // While the original exists, a copy replaces nothing.
    if (isCopy() && context.api().find(ClusterApi.NAMESPACES, request.source()).isPresent()) {
      return;
    }
    var query =
        new KeptVolumes.Query(
            request.source(),
            name -> !completed.contains(name),
            copies,
            isCopy() ? "Omit --as to get that data" : "");
    kept.putAll(
        new KeptVolumes(context, backup, content, request.volumes(), query).choose(isResumed));
  }

  /** Finds the retained PVs that are not on a node's disk, and that these PVCs had. */
  private void findStaticPvs(List<Stored> claims) {
    for (JsonObject pv : new ReleasedPvs(context, request.source(), _ -> true).retained()) {
      String name = pv.stringOrEmpty("metadata", "name");
      for (Stored claim : claims) {
        JsonObject original = content.pvOf(claim);
        if (BackupPlan.handleOf(pv).isEmpty()
            && claim.name().equals(pv.stringAt("spec", "claimRef", "name"))
            && name.equals(original.stringAt("metadata", "name"))
            && !kept.containsKey(claim.name())) {
          retainedPvs.put(claim.name(), pv);
        }
      }
    }
  }

  private static String handle(String namespaceUid, String claim) {
    return ClaimVolumes.handle(namespaceUid + "/" + claim);
  }

  /**
   * Returns the objects of the backup, and the PVCs that were created later and whose data is kept.
   * A PVC that gets kept data has its last size.
   */
  List<Stored> objects() {
    SortedMap<String, KeptData> added = new TreeMap<>(kept);
    added.values().removeIf(KeptData::isRetainedPv);
    List<Stored> all = new ArrayList<>();
    for (Stored stored : content.objects()) {
      KeptData data =
          stored.resource().equals(NamespaceContent.PVCS) ? added.remove(stored.name()) : null;
      JsonObject object = data == null ? stored.object() : stored.object().deepCopy();
      if (data != null) {
        object.ensureObject("spec").put("resources", data.item().at("pvc", "spec", "resources"));
      }
      all.add(new Stored(stored.resource(), object));
    }
    for (KeptData data : added.values()) {
      JsonObject pvc = data.item().objectOrEmpty("pvc").deepCopy();
      all.add(
          new Stored(
              NamespaceContent.PVCS,
              pvc.put("apiVersion", "v1").put("kind", "PersistentVolumeClaim")));
    }
    return all;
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
    String handle = handle(namespaceUid, claim.name());
    JsonObject original = content.pvOf(claim);
    JsonObject retained = retainedPvs.get(claim.name());
    boolean isOwnClass = !BackupPlan.handleOf(original).isEmpty();
    if (retained != null) {
      pvc.ensureObject("spec").put("volumeName", retained.at("metadata", "name"));
      return attempt(claim, () -> ReleasedPvs.reserve(context, retained)) && create.test(pvc);
    } else if (completed.contains(claim.name())) {
      pvc.ensureObject("spec").put("volumeName", handle);
      return create.test(pvc);
    } else if (kept.containsKey(claim.name()) || nodes.containsKey(claim.name())) {
      pvc.ensureObject("spec").put("volumeName", handle);
      boolean exists = create.test(pvc);
      if (exists) {
        var _ = attempt(claim, () -> fill(claim.name(), pvc, original));
      }
      return exists;
    } else if (isOwnClass && !BackupPlan.hasData(original)) {
      pvc.ensureObject("spec").remove("volumeName");
    } else if (isOwnClass && backup instanceof BackupSource.Whole && !BackupPlan.isExcluded(pvc)) {
      pvc.ensureObject("spec").put("volumeName", handle);
      failures.add(claim + ": the backup has no copy of its data, so it stays Pending");
    } else if (!original.isEmpty()) {
      warnOfMissingData(claim, original.stringOrEmpty("metadata", "name"), isOwnClass);
    }
    return create.test(pvc);
  }

  private void warnOfMissingData(Stored claim, String pv, boolean isOwnClass) {
    String advice =
        isOwnClass || isCopy()
            ? "It stays Pending; recreate it to start empty."
            : "It stays Pending until the PV %s exists, and is not reserved for another PVC by its claimRef."
                .formatted(pv);
    context
        .progress()
        .accept(
            ErrorText.oneLine(
                "warning: the backup has no data for PVC %s. %s".formatted(claim.name(), advice)));
  }

  private void fill(String claim, JsonObject pvc, JsonObject original) throws IOException {
    String handle = pvc.stringOrEmpty("spec", "volumeName");
    KeptData data = kept.get(claim);
    if (data != null) {
      data.moveTo(context, volumes.ensurePv(pvc, handle, original, data.node()));
      return;
    }
    var _ =
        volumes.fill(
            volumes.ensurePv(pvc, handle, original, Objects.requireNonNull(nodes.get(claim))),
            (BackupSource.Whole) backup,
            Objects.requireNonNull(copies.get(claim)),
            NodeTask.IfExists.KEEP,
            request.volumes());
  }

  private interface Step {
    void run() throws IOException;
  }

  /** Returns whether it has succeeded. */
  private boolean attempt(Stored claim, Step step) {
    try {
      step.run();
      return true;
    } catch (IOException | ApiException failed) {
      failures.add(ErrorText.oneLine(claim.toString()) + ": " + ErrorText.of(failed));
      return false;
    }
  }
}
