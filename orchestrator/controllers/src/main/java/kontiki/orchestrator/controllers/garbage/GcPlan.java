package kontiki.orchestrator.controllers.garbage;

import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The garbage collector's next action for one object. Pure. */
sealed interface GcPlan {
  /** Do nothing. */
  record Keep() implements GcPlan {}

  /** Delete the object with the given propagation policy. */
  record Delete(String propagation) implements GcPlan {}

  /** Remove the references to owners that are deleted or are waiting for their dependents. */
  record DropOwners(List<String> uids) implements GcPlan {}

  /** Clear {@code blockOwnerDeletion}, to break a possible cycle of foreground deletions. */
  record Unblock() implements GcPlan {}

  /** Remove this owner from its dependents, then remove the orphan finalizer. */
  record LetGo(List<OwnerGraph.Item> dependents) implements GcPlan {}

  /** Enqueue these dependents, which block the object's deletion. */
  record Await(List<String> uids) implements GcPlan {}

  /** Remove the foreground finalizer, since no dependent blocks deletion any more. */
  record Release() implements GcPlan {}

  /** The state of an owner: present, being deleted in the foreground, or absent. */
  enum Owner {
    SOLID,
    GOING,
    GONE
  }

  /** An owner reference with the state of the owner. */
  record Known(OwnerReference reference, Owner state) {}

  /**
   * Decides the next action.
   *
   * @param dependents evaluated only if the object is being or about to be deleted, because an
   *     owner is requeued whenever one of possibly thousands of dependents goes away
   */
  static GcPlan decide(
      OwnerGraph.Item item, Supplier<List<OwnerGraph.Item>> dependents, List<Known> owners) {
    if (item.isOrphaning()) {
      return new LetGo(dependents.get());
    }
    if (item.isForeground()) {
      List<OwnerGraph.Item> blocking =
          dependents.get().stream().filter(dependent -> dependent.blocks(item.uid())).toList();
      // Skip dependents that are in foreground deletion themselves, or an ownership cycle would
      // requeue forever.
      return blocking.isEmpty()
          ? new Release()
          : new Await(
              blocking.stream()
                  .filter(each -> !each.isForeground())
                  .map(OwnerGraph.Item::uid)
                  .toList());
    }
    if (item.terminating() || owners.isEmpty()) {
      return new Keep();
    }
    boolean solid = owners.stream().anyMatch(o -> o.state() == Owner.SOLID);
    if (solid) {
      List<String> lost =
          owners.stream()
              .filter(o -> o.state() != Owner.SOLID)
              .map(o -> o.reference().getUid())
              .toList();
      return lost.isEmpty() ? new Keep() : new DropOwners(lost);
    }
    boolean going = owners.stream().anyMatch(o -> o.state() == Owner.GOING);
    List<OwnerGraph.Item> its = going ? dependents.get() : List.of();
    if (!its.isEmpty()) {
      boolean waiting = its.stream().anyMatch(OwnerGraph.Item::isForeground);
      return waiting ? new Unblock() : new Delete("Foreground");
    }
    return new Delete(ownPolicy(item).orElse("Background"));
  }

  private static Optional<String> ownPolicy(OwnerGraph.Item item) {
    if (item.finalizers().contains(OwnerGraph.ORPHAN)) {
      return Optional.of("Orphan");
    }
    return item.finalizers().contains(OwnerGraph.FOREGROUND)
        ? Optional.of("Foreground")
        : Optional.empty();
  }
}
