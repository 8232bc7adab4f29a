package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ResourceRef;
import org.jspecify.annotations.Nullable;

/**
 * The ownership graph by UID, as last observed by the informers. Thread-safe; returns immutable
 * copies.
 */
final class OwnerGraph {
  static final String FOREGROUND = "foregroundDeletion";
  static final String ORPHAN = "orphan";

  /** An object in the graph. */
  record Item(
      String uid,
      ResourceRef ref,
      @Nullable String namespace,
      String name,
      List<OwnerReference> owners,
      List<String> finalizers,
      boolean terminating) {
    Item {
      owners = List.copyOf(owners);
      finalizers = List.copyOf(finalizers);
    }

    static Item of(ResourceRef ref, HasMetadata object) {
      ObjectMeta meta = object.getMetadata();
      return new Item(
          meta.getUid(),
          ref,
          meta.getNamespace(),
          meta.getName(),
          meta.getOwnerReferences(),
          meta.getFinalizers(),
          meta.getDeletionTimestamp() != null);
    }

    /** Returns enough of the object to record an event for it. */
    HasMetadata asObject() {
      GenericKubernetesResource object = new GenericKubernetesResource();
      object.setApiVersion(ref.apiVersion());
      object.setKind(ref.kind());
      object.setMetadata(
          new ObjectMetaBuilder().withNamespace(namespace).withName(name).withUid(uid).build());
      return object;
    }

    /** Returns whether the object is waiting for its dependents to be deleted. */
    boolean isForeground() {
      return terminating && finalizers.contains(FOREGROUND);
    }

    /** Returns whether the object is waiting for its dependents to be orphaned. */
    boolean isOrphaning() {
      return terminating && finalizers.contains(ORPHAN);
    }

    /** Returns whether the object has no owners and does not wait for dependents. */
    boolean isIdle() {
      return owners.isEmpty() && !isForeground() && !isOrphaning();
    }

    boolean blocks(String owner) {
      return owners.stream()
          .anyMatch(
              o -> o.getUid().equals(owner) && Boolean.TRUE.equals(o.getBlockOwnerDeletion()));
    }
  }

  private final Map<String, Item> items = new HashMap<>();
  private final Map<String, Set<String>> dependents = new HashMap<>();

  /** Adds or updates an object and returns its previous state. */
  synchronized Optional<Item> put(Item item) {
    Item old = items.put(item.uid(), item);
    if (old != null) {
      unlink(old);
    }
    for (OwnerReference owner : item.owners()) {
      dependents.computeIfAbsent(owner.getUid(), uid -> new LinkedHashSet<>()).add(item.uid());
    }
    return Optional.ofNullable(old);
  }

  synchronized void remove(String uid) {
    Item old = items.remove(uid);
    if (old != null) {
      unlink(old);
    }
  }

  private void unlink(Item item) {
    for (OwnerReference owner : item.owners()) {
      Set<String> siblings = dependents.get(owner.getUid());
      if (siblings != null) {
        siblings.remove(item.uid());
        if (siblings.isEmpty()) {
          dependents.remove(owner.getUid());
        }
      }
    }
  }

  synchronized Optional<Item> get(String uid) {
    return Optional.ofNullable(items.get(uid));
  }

  /** Returns the sorted UIDs of the objects that have a matching owner reference. */
  synchronized List<String> dependentsOfOwners(Predicate<OwnerReference> matches) {
    return items.values().stream()
        .filter(item -> item.owners().stream().anyMatch(matches))
        .map(Item::uid)
        .sorted()
        .toList();
  }

  /** Returns the dependents of an owner, excluding those in other namespaces. */
  synchronized List<Item> dependentsOf(String uid) {
    Set<String> found = dependents.get(uid);
    if (found == null) {
      return List.of();
    }
    Item owner = items.get(uid);
    String namespace = owner == null ? null : owner.namespace();
    return found.stream()
        .flatMap(d -> Optional.ofNullable(items.get(d)).stream())
        .filter(dependent -> namespace == null || namespace.equals(dependent.namespace()))
        .toList();
  }
}
