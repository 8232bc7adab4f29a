package kontiki.node.setup.maintenance.backup.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.restore.HeldObjects.Entry;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.patch.MergePatch;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Divides the objects of a copy into those that are created at once, and those that are held back,
 * by the {@link CopyRules}. Makes no requests. Not thread-safe.
 */
final class CopyPlanner {
  private final List<Entry> entries = new ArrayList<>();
  private final List<Stored> dependents = new ArrayList<>();

  HeldObjects held() {
    return new HeldObjects(List.copyOf(entries), List.copyOf(dependents));
  }

  /** Takes an object that starts no pods, and returns what may be created of it now. */
  Optional<Stored> addPassive(Stored full) {
    addDependent(full);
    Optional<String> reason = CopyRules.reasonToHold(full.resource(), full.object());
    reason.ifPresent(why -> entries.add(new Entry(full.toString(), why, full, false)));
    return reason.isPresent() ? Optional.empty() : Optional.of(reduce(full));
  }

  /** Returns an object without the fields that are held back. */
  Stored reduce(Stored full) {
    JsonObject reduced = CopyRules.reduce(full.resource(), full.object());
    if (!reduced.equals(full.object())) {
      ObjectDiff diff = ObjectDiff.of(full.object(), reduced);
      List<String> fields =
          Stream.concat(diff.changed().stream(), diff.dropped().stream()).toList();
      String reason = "without " + String.join(", ", fields.stream().limit(2).toList());
      addPatch(full.toString(), reason + (fields.size() > 2 ? ", ..." : ""), reduced, full);
    }
    return new Stored(full.resource(), reduced);
  }

  /** Holds back all workloads. A revision or a Job is held for as long as its owner is. */
  void addWorkloads(List<Stored> workloads) {
    Map<String, Entry> unsafe = new HashMap<>();
    for (Stored workload : workloads) {
      if (RestoreOrder.isBuiltIn(workload.object())) {
        unsafeEntry(workload).ifPresent(entry -> unsafe.put(kindAndName(workload), entry));
      }
    }
    for (Stored workload : workloads) {
      addDependent(workload);
      entries.add(
          workload.object().objectOrEmpty("metadata").objects("ownerReferences").stream()
              .flatMap(owner -> Stream.ofNullable(unsafe.get(kindAndName(owner))))
              .map(owner -> new Entry(owner.permission(), owner.reason(), workload, false))
              .findFirst()
              .or(() -> unsafeEntry(workload))
              .orElse(new Entry(HeldObjects.WORKLOADS, "", workload, false)));
    }
  }

  private static Optional<Entry> unsafeEntry(Stored workload) {
    return CopyRules.reasonToHold(workload.resource(), workload.object())
        .map(reason -> new Entry(workload.toString(), reason, workload, false));
  }

  static String kindAndName(Stored stored) {
    return stored.object().string("kind", "") + "/" + stored.name();
  }

  static String kindAndName(JsonObject ownerReference) {
    return ownerReference.string("kind", "") + "/" + ownerReference.string("name", "");
  }

  /** Holds back the limits of a quota that would keep the saved workloads from being created. */
  void addQuota(JsonObject relaxed, Stored full) {
    if (!relaxed.equals(full.object())) {
      addPatch(HeldObjects.WORKLOADS, "", relaxed, full);
    }
  }

  private void addPatch(String permission, String reason, JsonObject reduced, Stored full) {
    JsonObject patch = ObjectDiff.mergePatch(reduced, full.object());
    entries.add(
        new Entry(
            permission,
            reason,
            new Stored(full.resource(), MergePatch.apply(identity(full), patch)),
            true));
  }

  /** Records the owners of an object, which may be created later than it. */
  void addDependent(Stored stored) {
    JsonObject metadata = stored.object().objectOrEmpty("metadata");
    if (metadata.has("ownerReferences")) {
      JsonObject dependent = identity(stored);
      List.of("ownerReferences", "managedFields")
          .forEach(key -> dependent.ensureObject("metadata").putUnlessNull(key, metadata.get(key)));
      dependents.add(new Stored(stored.resource(), dependent));
    }
  }

  private static JsonObject identity(Stored stored) {
    return JsonObject.of(
        "apiVersion", stored.object().get("apiVersion"),
        "kind", stored.object().get("kind"),
        "metadata", JsonObject.of("name", stored.name()));
  }

  /**
   * Returns a saved namespace with all that it holds back, if it is itself a copy. Its own copy
   * then starts without the permissions that it was given.
   */
  static NamespaceContent withHeldObjects(NamespaceContent content) throws IOException {
    if (content.namespace().at("metadata", "annotations", HeldObjects.COPY_OF) == null) {
      return content;
    }
    Stored namespace = new Stored(NamespaceContent.NAMESPACES, content.namespace().deepCopy());
    Map<String, Stored> objects = new LinkedHashMap<>(Map.of(namespace.toString(), namespace));
    content.objects().forEach(stored -> objects.put(stored.toString(), stored));
    HeldObjects held =
        HeldObjects.decode(
            content.namespace(),
            name -> Optional.ofNullable(objects.get("secrets/" + name)).map(Stored::object));
    for (Entry entry : held.remaining(HeldObjects.allowed(content.namespace()))) {
      Stored stored = entry.stored();
      if (entry.isPatch()) {
        objects.computeIfPresent(stored.toString(), (_, live) -> patched(live, stored));
      } else {
        objects.putIfAbsent(stored.toString(), stored);
      }
    }
    for (Stored dependent : held.dependents()) {
      objects.computeIfPresent(
          dependent.toString(),
          (_, live) ->
              live.object().at("metadata", "ownerReferences") == null
                  ? patched(live, dependent)
                  : live);
    }
    JsonObject whole = objects.getOrDefault(namespace.toString(), namespace).object();
    List.of(HeldObjects.COPY_OF, HeldObjects.DIGEST, HeldObjects.ALLOWED)
        .forEach(whole.objectOrEmpty("metadata", "annotations")::remove);
    objects.remove(namespace.toString());
    objects.remove(CopyRules.POLICIES + "/" + CopyRules.POLICY);
    objects.values().removeIf(each -> HeldObjects.SECRET_TYPE.equals(each.object().get("type")));
    return new NamespaceContent(whole, List.copyOf(objects.values()), content.pvs());
  }

  private static Stored patched(Stored live, Stored patch) {
    return new Stored(live.resource(), MergePatch.apply(live.object(), patch.object()));
  }
}
