package kontiki.orchestrator.dashboard.object;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.dashboard.cluster.Health;
import kontiki.orchestrator.dashboard.cluster.Ref;
import org.jspecify.annotations.Nullable;

/** Arranges the objects that are related to one object as trees. Used once, by one thread. */
final class TreeBuilder {
  private static final int MAX_ROOTS = 20;
  private static final int MAX_DEPTH = 16;

  private final ObjectGraph graph;

  /** The objects whose children are already shown. ownerReferences may form a cycle. */
  private final Set<Ref> expanded = new HashSet<>();

  private TreeBuilder(ObjectGraph graph) {
    this.graph = graph;
  }

  /** Returns no tree for an object that does not exist, unless it is referenced. */
  static List<TreeNode> build(ObjectGraph graph, Ref requested) {
    TreeFolder folder = new TreeFolder(requested);
    return new TreeBuilder(graph)
        .roots(requested).stream().limit(MAX_ROOTS).map(folder::fold).toList();
  }

  private List<TreeNode> roots(Ref requested) {
    GraphObject object = graph.find(requested).orElse(null);
    if (ObjectGraphReader.USED_BY_PODS.contains(requested.resource())) {
      return usedObject(requested, object);
    }
    if (object == null) {
      return routesTo(requested).limit(MAX_ROOTS).map(this::tree).toList();
    }
    if (object.is("nodes")) {
      return List.of(TreeNode.of(object, leaves(graph.all().filter(one -> one.is("pods")))));
    }
    GraphObject top = graph.topOwner(object);
    List<GraphObject> family =
        graph.withDependents(object).stream()
            .filter(one -> one.is("pods") || one.ref().equals(requested))
            .toList();
    Stream<GraphObject> entries =
        graph
            .all()
            .filter(one -> one.is("services"))
            .filter(service ->
                service.ref().equals(requested) || family.stream().anyMatch(service::selects))
            .flatMap(service -> {
              List<GraphObject> routes = routesTo(service.ref()).toList();
              return routes.isEmpty() ? Stream.of(service) : routes.stream();
            });
    // A Service without an owner is shown below its routes.
    boolean belowRoutes = object.is("services") && top.equals(object);
    List<TreeNode> roots = new ArrayList<>();
    for (GraphObject root :
        Stream.concat(belowRoutes ? Stream.empty() : Stream.of(top), entries)
            .limit(MAX_ROOTS)
            .toList()) {
      if (!expanded.contains(root.ref())) {
        roots.add(tree(root));
      }
    }
    if (roots.stream().noneMatch(root -> root.contains(requested))) {
      expanded.clear();
      return List.of(tree(object));
    }
    return roots;
  }

  private Stream<GraphObject> routesTo(Ref service) {
    return graph
        .all()
        .filter(one -> GraphObject.ROUTES.contains(one.ref().resource()) && one.uses(service));
  }

  /** Returns a ConfigMap, Secret or PVC with its users below it, and the tree of its owner. */
  private List<TreeNode> usedObject(Ref requested, @Nullable GraphObject object) {
    Map<Ref, List<GraphObject>> byTopOwner =
        graph
            .all()
            // An old ReplicaSet keeps the references of an earlier template.
            .filter(one ->
                one.uses(requested)
                    && (one.is("pods")
                        || !one.is("replicasets.apps")
                        || one.node().owners().isEmpty()))
            .collect(
                Collectors.groupingBy(
                    one -> graph.topOwner(one).ref(), LinkedHashMap::new, Collectors.toList()));
    List<TreeNode> users = new ArrayList<>();
    byTopOwner.forEach((owner, same) ->
        users.add(
            TreeNode.of(
                graph.find(owner).orElseThrow(),
                leaves(same.stream().filter(one -> one.is("pods") && !one.ref().equals(owner))))));
    if (object == null) {
      return users.isEmpty()
          ? List.of()
          : List.of(new TreeNode(requested, Health.ERROR, "", true, users, List.of()));
    }
    GraphObject top = graph.topOwner(object);
    TreeNode own = TreeNode.of(object, users);
    return top.equals(object) ? List.of(own) : List.of(own, tree(top));
  }

  private TreeNode tree(GraphObject root) {
    return tree(root, 0, false);
  }

  /** The references of pods are shown once, below their topmost workload. */
  private TreeNode tree(GraphObject object, int depth, boolean inWorkload) {
    if (depth == MAX_DEPTH || !expanded.add(object.ref())) {
      return TreeNode.of(object, List.of());
    }
    boolean workload = object.podLabels() != null;
    List<TreeNode> children = new ArrayList<>();
    if (object.is("services")) {
      children.addAll(leaves(graph.all().filter(one -> one.is("pods") && object.selects(one))));
    }
    graph
        .ownedBy(object)
        .forEach(owned -> children.add(tree(owned, depth + 1, inWorkload || workload)));
    if (!workload || !inWorkload) {
      Map<Ref, Boolean> optional = new LinkedHashMap<>();
      for (GraphObject user : workload ? graph.withDependents(object) : List.of(object)) {
        if (user.is("pods") || user.ref().equals(object.ref())) {
          user.references()
              .forEach(one ->
                  optional.merge(
                      one.in(object.ref().namespace()), one.optional(), Boolean::logicalAnd));
        }
      }
      children.forEach(child -> optional.remove(child.ref()));
      optional.forEach(
          (ref, isOptional) -> referenced(ref, isOptional, depth + 1).ifPresent(children::add));
    }
    return TreeNode.of(object, children);
  }

  private Optional<TreeNode> referenced(Ref ref, boolean optional, int depth) {
    boolean missing = graph.isMissing(ref);
    if (missing && optional) {
      return Optional.empty();
    }
    return Optional.of(
        graph
            .find(ref)
            .map(one -> one.is("services") ? tree(one, depth, false) : TreeNode.of(one, List.of()))
            .orElse(
                new TreeNode(
                    ref, missing ? Health.ERROR : Health.NONE, "", missing, List.of(), List.of())));
  }

  private static List<TreeNode> leaves(Stream<GraphObject> objects) {
    return objects
        .sorted(Comparator.comparing(one -> one.ref().name()))
        .map(one -> TreeNode.of(one, List.of()))
        .toList();
  }
}
