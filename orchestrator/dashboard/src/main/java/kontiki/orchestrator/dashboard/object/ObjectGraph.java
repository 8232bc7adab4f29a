package kontiki.orchestrator.dashboard.object;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.cli.OwnershipTree;
import kontiki.orchestrator.dashboard.cluster.Ref;

/** Objects of one namespace, or cluster-scoped ones, with their owners. Immutable. */
final class ObjectGraph {
  private final Map<Ref, GraphObject> byRef = new LinkedHashMap<>();
  private final Map<String, GraphObject> byUid = new HashMap<>();
  private final Set<String> complete = new HashSet<>();
  private final OwnershipTree ownership;

  /** Objects, and the resources of which they include all. */
  record Listing(List<GraphObject> objects, Set<String> complete) {}

  /**
   * @param current the requested object as it is now, which replaces what the listings have
   */
  ObjectGraph(List<Listing> listings, Ref requested, Optional<GraphObject> current) {
    for (Listing listing : listings) {
      listing.objects().forEach(one -> byRef.put(one.ref(), one));
      complete.addAll(listing.complete());
    }
    byRef.compute(requested, (_, _) -> current.orElse(null));
    byRef.values().forEach(one -> byUid.putIfAbsent(one.node().uid(), one));
    ownership = new OwnershipTree(byRef.values().stream().map(GraphObject::node).toList());
  }

  Stream<GraphObject> all() {
    return byRef.values().stream();
  }

  Optional<GraphObject> find(Ref ref) {
    return Optional.ofNullable(byRef.get(ref));
  }

  /** Returns false if the object may exist without having been listed. */
  boolean isMissing(Ref ref) {
    return complete.contains(ref.resource()) && !byRef.containsKey(ref);
  }

  GraphObject topOwner(GraphObject object) {
    // The objects of some aggregated APIs have no UID.
    return object.node().owners().isEmpty()
        ? object
        : object(ownership.rootOwner(object.node().uid()));
  }

  List<GraphObject> ownedBy(GraphObject owner) {
    return ownership.ownedBy(owner.node()).stream().map(this::object).toList();
  }

  /** Returns the object and all that it owns, directly or not. */
  List<GraphObject> withDependents(GraphObject owner) {
    List<GraphObject> found = new ArrayList<>(List.of(owner));
    Set<Ref> seen = new HashSet<>(Set.of(owner.ref()));
    for (int i = 0; i < found.size(); i++) {
      ownedBy(found.get(i)).stream().filter(one -> seen.add(one.ref())).forEach(found::add);
    }
    return found;
  }

  private GraphObject object(OwnershipTree.Node node) {
    return Objects.requireNonNull(byUid.get(node.uid()));
  }
}
