package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.api.selector.FieldSelector;

/**
 * Authorizes kubelets. A node may read itself, its pods, their namespaces and the objects they
 * reference, and use its own Lease and CSINode. Its other permissions come from the bootstrap role
 * system:node, which this class applies only to nodes. Admission checks the content of writes.
 * Thread-safe; only reads caches.
 */
public final class NodeAuthorizer implements Authorizer {
  private static final AuthorizationDecision ALLOW = new AuthorizationDecision.Allow("");
  private static final List<String> READ_VERBS = List.of("get", "list", "watch");

  private final NodeObjectGraph graph;
  private final List<RbacRule> nodeRules;

  /**
   * @param nodeRules the permissions of every node
   */
  public NodeAuthorizer(NodeObjectGraph graph, List<RbacRule> nodeRules) {
    this.graph = graph;
    this.nodeRules = List.copyOf(nodeRules);
  }

  @Override
  public AuthorizationDecision decide(AuthorizationAttributes request) {
    String node = request.user().nodeName();
    if (node.isEmpty()) {
      return new AuthorizationDecision.NoOpinion("");
    }
    if (!request.resourceRequest()) {
      return authorizeByRules(request);
    }
    return switch (request.group() + "/" + request.combinedResource()) {
      case "/nodes" -> authorizeNode(node, request);
      case "/pods" -> authorizePod(node, request);
      case "/namespaces" -> authorizeNamespace(node, request);
      case "/secrets" ->
          readsLogExportSecret(request) ? ALLOW : authorizeReferenced(node, request, READ_VERBS);
      case "/configmaps" -> authorizeReferenced(node, request, READ_VERBS);
      case "/persistentvolumeclaims", "/serviceaccounts", "resource.k8s.io/resourceclaims" ->
          authorizeReferenced(node, request, List.of("get"));
      case "/persistentvolumeclaims/status" ->
          authorizeReferenced(node, request, List.of("update", "patch"));
      case "/serviceaccounts/token" -> authorizeReferenced(node, request, List.of("create"));
      case "/persistentvolumes" ->
          authorizeGet(
              node,
              request,
              graph.isNodeDiskVolume(request.name()) || graph.usesVolume(node, request.name()));
      case "storage.k8s.io/volumeattachments" ->
          authorizeGet(node, request, graph.hasAttachment(node, request.name()));
      case "resource.k8s.io/resourceslices" -> authorizeResourceSlice(node, request);
      case "certificates.k8s.io/podcertificaterequests" -> authorizePodCertificate(node, request);
      case "coordination.k8s.io/leases" -> authorizeLease(node, request);
      case "storage.k8s.io/csinodes" -> authorizeOwnObject(node, request);
      default -> authorizeByRules(request);
    };
  }

  /** Every kubelet sends its own logs, so each needs the receiver's address and credentials. */
  private static boolean readsLogExportSecret(AuthorizationAttributes request) {
    return request.namespace().equals("kube-system")
        && request.name().equals("kontiki-log-export")
        && READ_VERBS.contains(request.verb());
  }

  private static AuthorizationDecision authorizeNode(String node, AuthorizationAttributes request) {
    return switch (request.verb()) {
      case "create", "update", "patch" -> ALLOW;
      case "get", "list", "watch" ->
          request.name().equals(node)
              ? ALLOW
              : noOpinion(node, request, "can only read its own node");
      default -> noOpinion(node, request, "cannot use this verb");
    };
  }

  private AuthorizationDecision authorizePod(String node, AuthorizationAttributes request) {
    return switch (request.verb()) {
      case "create", "delete" -> ALLOW;
      case "list", "watch" -> requireNodeNameSelector(node, request);
      case "get" ->
          graph.hasPod(node, request.namespace(), request.name())
              ? ALLOW
              : noRelation(node, request);
      default -> noOpinion(node, request, "cannot use this verb");
    };
  }

  /** A kubelet records the UID of a pod's namespace with the pod's logs. */
  private AuthorizationDecision authorizeNamespace(String node, AuthorizationAttributes request) {
    return authorizeGet(node, request, graph.hasPodIn(node, request.name()));
  }

  /** For a create, admission checks the node name. */
  private AuthorizationDecision authorizeResourceSlice(
      String node, AuthorizationAttributes request) {
    return switch (request.verb()) {
      case "create" -> ALLOW;
      case "list", "watch", "deletecollection" -> requireNodeNameSelector(node, request);
      case "get", "update", "patch", "delete" ->
          graph.hasSlice(node, request.name()) ? ALLOW : noRelation(node, request);
      default -> noOpinion(node, request, "cannot use this verb");
    };
  }

  /** For a create, admission checks the pod and its node. */
  private AuthorizationDecision authorizePodCertificate(
      String node, AuthorizationAttributes request) {
    return switch (request.verb()) {
      case "create" -> ALLOW;
      case "list", "watch" -> requireNodeNameSelector(node, request);
      default ->
          authorizeGet(
              node,
              request,
              graph.hasCertificateRequest(node, request.namespace(), request.name()));
    };
  }

  private static AuthorizationDecision requireNodeNameSelector(
      String node, AuthorizationAttributes request) {
    return request
            .selectors()
            .fields()
            .contains(new FieldSelector.Term("spec.nodeName", true, node))
        ? ALLOW
        : noOpinion(node, request, "can only list and watch with the field selector spec.nodeName");
  }

  private AuthorizationDecision authorizeByRules(AuthorizationAttributes request) {
    return nodeRules.stream().anyMatch(rule -> rule.allows(request))
        ? ALLOW
        : new AuthorizationDecision.NoOpinion("");
  }

  /** Allows access to an object that a pod on the node references. */
  private AuthorizationDecision authorizeReferenced(
      String node, AuthorizationAttributes request, List<String> verbs) {
    if (!verbs.contains(request.verb())
        || request.name().isEmpty()
        || request.namespace().isEmpty()) {
      return noOpinion(node, request, "can only " + String.join(", ", verbs) + " by name");
    }
    return graph.isReferenced(node, request.resource(), request.namespace(), request.name())
        ? ALLOW
        : noRelation(node, request);
  }

  private static AuthorizationDecision authorizeGet(
      String node, AuthorizationAttributes request, boolean related) {
    if (!request.verb().equals("get") || request.name().isEmpty()) {
      return noOpinion(node, request, "can only get individual resources of this type");
    }
    return related ? ALLOW : noRelation(node, request);
  }

  private static AuthorizationDecision authorizeLease(
      String node, AuthorizationAttributes request) {
    if (!request.namespace().equals("kube-node-lease")) {
      return noOpinion(node, request, "can only access leases in the namespace kube-node-lease");
    }
    return authorizeOwnObject(node, request);
  }

  private static AuthorizationDecision authorizeOwnObject(
      String node, AuthorizationAttributes request) {
    return switch (request.verb()) {
      case "create" -> ALLOW;
      case "get", "update", "patch", "delete" ->
          request.name().equals(node)
              ? ALLOW
              : noOpinion(
                  node, request, "can only access the object with the same name as the node");
      default -> noOpinion(node, request, "cannot use this verb");
    };
  }

  private static AuthorizationDecision noRelation(String node, AuthorizationAttributes request) {
    return new AuthorizationDecision.NoOpinion(
        "no relationship found between node '" + node + "' and this object: " + request.resource());
  }

  private static AuthorizationDecision noOpinion(
      String node, AuthorizationAttributes request, String reason) {
    return new AuthorizationDecision.NoOpinion(
        "node '" + node + "' " + reason + ": " + request.resource());
  }
}
