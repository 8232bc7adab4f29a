package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.apiserver.authentication.User;

/**
 * Authorizes kubelets. A node may read itself, its pods and the objects they reference, and use its
 * own Lease and CSINode. Its other permissions come from the bootstrap role system:node, which this
 * class applies only to nodes. Admission checks the content of writes. Thread-safe; only reads
 * caches.
 */
public final class NodeAuthorizer implements Authorizer {
  private static final List<String> READS = List.of("get", "list", "watch");

  private final NodeRelations relations;
  private final List<Rule> nodeRules;

  /**
   * @param nodeRules the permissions of every node
   */
  public NodeAuthorizer(NodeRelations relations, List<Rule> nodeRules) {
    this.relations = relations;
    this.nodeRules = List.copyOf(nodeRules);
  }

  @Override
  public Decision decide(Attributes request) {
    String node = request.user().nodeName();
    if (node.isEmpty()) {
      return new Decision.NoOpinion("");
    }
    if (!request.resourceRequest()) {
      return byRules(request);
    }
    return switch (request.group() + "/" + request.combinedResource()) {
      case "/nodes" -> ownNode(node, request);
      case "/pods" -> ownPods(node, request);
      case "/secrets", "/configmaps" -> needed(node, request, READS);
      case "/persistentvolumeclaims", "/serviceaccounts", "resource.k8s.io/resourceclaims" ->
          needed(node, request, List.of("get"));
      case "/persistentvolumeclaims/status" -> needed(node, request, List.of("update", "patch"));
      case "/serviceaccounts/token" -> needed(node, request, List.of("create"));
      case "/persistentvolumes" ->
          readOne(node, request, relations.needsVolume(node, request.name()));
      case "storage.k8s.io/volumeattachments" ->
          readOne(node, request, relations.hasAttachment(node, request.name()));
      case "resource.k8s.io/resourceslices" -> ownSlices(node, request);
      case "coordination.k8s.io/leases" -> ownLease(node, request);
      case "storage.k8s.io/csinodes" -> ownObject(node, request);
      default -> byRules(request);
    };
  }

  private static Decision ownNode(String node, Attributes request) {
    return switch (request.verb()) {
      case "create", "update", "patch" -> new Decision.Allow("");
      case "get", "list", "watch" ->
          request.name().equals(node)
              ? new Decision.Allow("")
              : no(node, request, "can only read its own node");
      default -> no(node, request, "cannot use this verb");
    };
  }

  private Decision ownPods(String node, Attributes request) {
    return switch (request.verb()) {
      case "create", "delete" -> new Decision.Allow("");
      case "list", "watch" -> ofNode(node, request);
      case "get" ->
          relations.hasPod(node, request.namespace(), request.name())
              ? new Decision.Allow("")
              : noRelation(node, request);
      default -> no(node, request, "cannot use this verb");
    };
  }

  /** For a create, admission checks the node name. */
  private Decision ownSlices(String node, Attributes request) {
    return switch (request.verb()) {
      case "create" -> new Decision.Allow("");
      case "list", "watch", "deletecollection" -> ofNode(node, request);
      case "get", "update", "patch", "delete" ->
          relations.hasSlice(node, request.name())
              ? new Decision.Allow("")
              : noRelation(node, request);
      default -> no(node, request, "cannot use this verb");
    };
  }

  private static Decision ofNode(String node, Attributes request) {
    return request.fields().contains(new FieldSelector.Term("spec.nodeName", true, node))
        ? new Decision.Allow("")
        : no(node, request, "can only list and watch with the field selector spec.nodeName");
  }

  private Decision byRules(Attributes request) {
    return nodeRules.stream().anyMatch(rule -> rule.allows(request))
        ? new Decision.Allow("")
        : new Decision.NoOpinion("");
  }

  /** Allows access to an object that a pod on the node references. */
  private Decision needed(String node, Attributes request, List<String> verbs) {
    if (!verbs.contains(request.verb())
        || request.name().isEmpty()
        || request.namespace().isEmpty()) {
      return no(node, request, "can only " + String.join(", ", verbs) + " by name");
    }
    return relations.needs(node, request.resource(), request.namespace(), request.name())
        ? new Decision.Allow("")
        : noRelation(node, request);
  }

  private static Decision readOne(String node, Attributes request, boolean related) {
    if (!request.verb().equals("get") || request.name().isEmpty()) {
      return no(node, request, "can only get individual resources of this type");
    }
    return related ? new Decision.Allow("") : noRelation(node, request);
  }

  private static Decision ownLease(String node, Attributes request) {
    if (!request.namespace().equals("kube-node-lease")) {
      return no(node, request, "can only access leases in the namespace kube-node-lease");
    }
    return ownObject(node, request);
  }

  private static Decision ownObject(String node, Attributes request) {
    return switch (request.verb()) {
      case "create" -> new Decision.Allow("");
      case "get", "update", "patch", "delete" ->
          request.name().equals(node)
              ? new Decision.Allow("")
              : no(node, request, "can only access the object with the same name as the node");
      default -> no(node, request, "cannot use this verb");
    };
  }

  private static Decision noRelation(String node, Attributes request) {
    return new Decision.NoOpinion(
        "no relationship found between node '" + node + "' and this object: " + request.resource());
  }

  private static Decision no(String node, Attributes request, String why) {
    return new Decision.NoOpinion("node '" + node + "' " + why + ": " + request.resource());
  }

  /**
   * Returns whether a user is a node. Role bindings for the system:nodes group do not apply to
   * nodes.
   */
  public static boolean isNode(User user) {
    return !user.nodeName().isEmpty();
  }
}
