package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.List;
import java.util.function.Supplier;

/** The garbage collector's next action for one object. Pure. */
sealed interface GarbageCollectionPlan {
  /** Do nothing. */
  record Keep() implements GarbageCollectionPlan {}

  /** Delete the object with the given propagation policy. */
  record Delete(String propagation) implements GarbageCollectionPlan {}

  /** Remove the references to owners that are deleted or are waiting for their dependents. */
  record RemoveOwnerReferences(List<String> uids) implements GarbageCollectionPlan {}

  /** Clear {@code blockOwnerDeletion}, to break a possible cycle of foreground deletions. */
  record UnblockOwners() implements GarbageCollectionPlan {}

  /** Remove this owner from its dependents, then remove the orphan finalizer. */
  record OrphanDependents(List<OwnerGraph.Item> dependents) implements GarbageCollectionPlan {}

  /** Enqueue these dependents, which block the object's deletion. */
  record AwaitDependents(List<String> uids) implements GarbageCollectionPlan {}

  /** Remove the foreground finalizer, since no dependent blocks deletion any more. */
  record RemoveForegroundFinalizer() implements GarbageCollectionPlan {}

  /** The state of an owner: present, being deleted in the foreground, or absent. */
  enum OwnerState {
    SOLID,
    WAITING_FOR_DEPENDENTS,
    DANGLING
  }

  /** An owner reference with the state of the owner. */
  record ClassifiedOwner(OwnerReference reference, OwnerState state) {}

  /**
   * Decides the next action.
   *
   * @param dependents evaluated only if the object is being or about to be deleted, because an
   *     owner is requeued whenever one of possibly thousands of dependents goes away
   */
  static GarbageCollectionPlan decide(
      OwnerGraph.Item item,
      Supplier<List<OwnerGraph.Item>> dependents,
      List<ClassifiedOwner> owners) {
    if (item.isOrphaning()) {
      return new OrphanDependents(dependents.get());
    }
    if (item.isForeground()) {
      List<OwnerGraph.Item> blocking =
          dependents.get().stream().filter(dependent -> dependent.blocks(item.uid())).toList();
      // Skip dependents that are in foreground deletion themselves, or an ownership cycle would
      // requeue forever.
      return blocking.isEmpty()
          ? new RemoveForegroundFinalizer()
          : new AwaitDependents(
              blocking.stream()
                  .filter(each -> !each.isForeground())
                  .map(OwnerGraph.Item::uid)
                  .toList());
    }
    if (item.terminating() || owners.isEmpty()) {
      return new Keep();
    }
    boolean solid = owners.stream().anyMatch(o -> o.state() == OwnerState.SOLID);
    if (solid) {
      List<String> removable =
          owners.stream()
              .filter(o -> o.state() != OwnerState.SOLID)
              .map(o -> o.reference().getUid())
              .toList();
      return removable.isEmpty() ? new Keep() : new RemoveOwnerReferences(removable);
    }
    boolean ownerWaiting =
        owners.stream().anyMatch(o -> o.state() == OwnerState.WAITING_FOR_DEPENDENTS);
    List<OwnerGraph.Item> ownDependents = ownerWaiting ? dependents.get() : List.of();
    if (!ownDependents.isEmpty()) {
      boolean waiting = ownDependents.stream().anyMatch(OwnerGraph.Item::isForeground);
      boolean blocks = owners.stream().anyMatch(owner -> item.blocks(owner.reference().getUid()));
      return waiting && blocks ? new UnblockOwners() : new Delete("Foreground");
    }
    return new Delete(ownPolicy(item));
  }

  private static String ownPolicy(OwnerGraph.Item item) {
    if (item.finalizers().contains(OwnerGraph.ORPHAN)) {
      return "Orphan";
    }
    return item.finalizers().contains(OwnerGraph.FOREGROUND) ? "Foreground" : "Background";
  }
}
