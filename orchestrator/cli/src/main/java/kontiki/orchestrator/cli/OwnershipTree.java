package kontiki.orchestrator.cli;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/** The ownerReference graph of a namespace or of cluster-scoped objects. Immutable once read. */
final class OwnershipTree {
  /** The table columns that summarize an object's status. */
  private static final Set<String> STATUS_COLUMNS =
      Set.of("Ready", "Status", "Completions", "Desired");

  /** Events are skipped, because they are short-lived and have no owners. */
  private static final String EVENTS = "events";

  /**
   * @param title the type and name, such as {@code pod/web-0}
   * @param state the values of its status columns; may be empty
   */
  record Node(String uid, String title, String state, List<String> owners) {}

  private final Map<String, Node> nodes = new LinkedHashMap<>();

  private OwnershipTree() {}

  /** Lists all listable resources, skipping those that the user is not allowed to list. */
  static OwnershipTree read(CtlApiConnection session, String namespace) {
    OwnershipTree graph = new OwnershipTree();
    for (ResourceDiscovery.Resource resource : session.discovery().listableResources()) {
      if (resource.namespaced() == !namespace.isEmpty() && !resource.plural().equals(EVENTS)) {
        try {
          graph.add(resource, session.get(resource.path(namespace), GetCommand.TABLE));
        } catch (ApiException e) {
          if (!e.isForbidden() && !e.isNotFound()) {
            throw e;
          }
        }
      }
    }
    return graph;
  }

  private void add(ResourceDiscovery.Resource resource, JsonObject table) {
    List<JsonObject> columns = table.objects("columnDefinitions");
    for (JsonObject row : table.objects("rows")) {
      JsonObject metadata = row.objectAt("object", "metadata");
      if (metadata != null) {
        List<String> owners =
            metadata.objects("ownerReferences").stream().map(one -> one.string("uid", "")).toList();
        String uid = metadata.string("uid", "");
        String title = resource.qualified() + "/" + metadata.string("name", "");
        nodes.putIfAbsent(uid, new Node(uid, title, state(columns, row.list("cells")), owners));
      }
    }
  }

  private static String state(List<JsonObject> columns, @Nullable JsonArray cells) {
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; cells != null && i < Math.min(columns.size(), cells.size()); i++) {
      String column = columns.get(i).string("name", "");
      if (STATUS_COLUMNS.contains(column) && cells.get(i) != null) {
        values.put(column, String.valueOf(cells.get(i)));
      }
    }
    String desired = values.remove("Desired");
    if (desired != null) {
      // Combine the two as ready/desired, like the Ready column of other kinds.
      values.computeIfPresent("Ready", (column, ready) -> ready + "/" + desired);
    }
    return String.join(" ", values.values());
  }

  /** Follows ownerReferences to the top. Returns the object itself if it has no owner. */
  Node rootOwner(String uid) {
    Node node = nodes.get(uid);
    if (node == null) {
      throw new IllegalArgumentException(
          "the object was deleted, or its resource type cannot be listed");
    }
    Set<String> seen = new HashSet<>();
    while (seen.add(node.uid())) {
      Node owner =
          node.owners().stream()
              .map(nodes::get)
              .filter(one -> one != null)
              .findFirst()
              .orElse(null);
      if (owner == null) {
        return node;
      }
      node = owner;
    }
    return node;
  }

  List<Node> ownedBy(Node owner) {
    return nodes.values().stream()
        .filter(one -> one.owners().contains(owner.uid()) && !one.uid().equals(owner.uid()))
        .sorted(Comparator.comparing(Node::title))
        .toList();
  }
}
