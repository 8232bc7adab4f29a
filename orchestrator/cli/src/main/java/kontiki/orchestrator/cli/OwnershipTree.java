package kontiki.orchestrator.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.PagedList;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.RowStatus;
import kontiki.orchestrator.client.ApiException;

/** The ownerReference graph of a namespace or of cluster-scoped objects. Immutable. */
public final class OwnershipTree {
  /** Events are skipped, because they are short-lived and have no owners. */
  private static final String EVENTS = "events";

  /**
   * @param title the type and name, such as {@code pod/web-0}
   * @param state the values of its status columns; may be empty
   */
  public record Node(String uid, String title, String state, List<String> owners) {
    public static Node of(ResourceDiscovery.Resource resource, JsonObject metadata, String state) {
      return new Node(
          metadata.string("uid", ""),
          resource.qualified() + "/" + metadata.string("name", ""),
          state,
          metadata.objects("ownerReferences").stream().map(one -> one.string("uid", "")).toList());
    }
  }

  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, List<Node>> dependents = new HashMap<>();

  /** Of several objects with one UID, the first is kept. */
  public OwnershipTree(List<Node> objects) {
    objects.forEach(node -> nodes.putIfAbsent(node.uid(), node));
    for (Node node : nodes.values()) {
      node.owners().stream()
          .distinct()
          .filter(owner -> !owner.equals(node.uid()))
          .forEach(owner -> dependents.computeIfAbsent(owner, _ -> new ArrayList<>()).add(node));
    }
  }

  /** Returns the resources that may be in the graph. An empty namespace means cluster scope. */
  public static List<ResourceDiscovery.Resource> resources(
      ResourceDiscovery discovery, String namespace) {
    return discovery.listableResources().stream()
        .filter(one -> one.namespaced() == !namespace.isEmpty() && !one.plural().equals(EVENTS))
        .toList();
  }

  /** Lists all listable resources, skipping those that the user is not allowed to list. */
  static OwnershipTree read(CtlApiConnection session, String namespace) {
    List<Node> objects = new ArrayList<>();
    for (ResourceDiscovery.Resource resource : resources(session.discovery(), namespace)) {
      try {
        JsonObject table =
            PagedList.readAll(session, resource.path(namespace), CtlApiConnection.TABLE);
        List<JsonObject> columns = table.objects("columnDefinitions");
        for (JsonObject row : table.objects("rows")) {
          JsonObject metadata = row.objectAt("object", "metadata");
          if (metadata != null) {
            objects.add(Node.of(resource, metadata, RowStatus.text(columns, row.list("cells"))));
          }
        }
      } catch (ApiException e) {
        if (!e.isForbidden() && !e.isNotFound()) {
          throw e;
        }
      }
    }
    return new OwnershipTree(objects);
  }

  /** Follows ownerReferences to the top. Returns the object itself if it has no owner. */
  public Node rootOwner(String uid) {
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

  public List<Node> ownedBy(Node owner) {
    return dependents.getOrDefault(owner.uid(), List.of()).stream()
        .sorted(Comparator.comparing(Node::title))
        .toList();
  }
}
