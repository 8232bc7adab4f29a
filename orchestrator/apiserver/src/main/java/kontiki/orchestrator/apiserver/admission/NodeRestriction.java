package kontiki.orchestrator.apiserver.admission;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Difference;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.authentication.User;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.authorization.Authorizer;
import kontiki.orchestrator.apiserver.authorization.Decision;
import kontiki.orchestrator.apiserver.authorization.PodReferences;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Limits a kubelet to modifying its own node and the pods bound to it, and to requesting tokens for
 * those pods
 * (https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/#noderestriction).
 */
public final class NodeRestriction implements AdmissionPlugin {
  /** Pod status fields that name ResourceClaims, which the pod's node is then allowed to read. */
  private static final List<String> CLAIMS_OF_PODS =
      List.of(
          "resourceClaimStatuses",
          "extendedResourceClaimStatus",
          "nodeAllocatableResourceClaimStatuses");

  /** PVC fields that change when a kubelet expands the file system. */
  private static final List<String> RESIZING =
      List.of(
          "metadata.resourceVersion",
          "metadata.managedFields",
          "status.capacity",
          "status.conditions",
          "status.allocatedResources",
          "status.allocatedResourceStatuses");

  /**
   * Maps each signer of node certificates to the common name prefix that precedes the node name.
   */
  private static final Map<String, String> SIGNERS =
      Map.of(
          "kubernetes.io/kube-apiserver-client-kubelet", User.NODE_PREFIX,
          "kubernetes.io/kubelet-serving", User.NODE_PREFIX,
          "kontiki.io/node-to-node", "");

  private final Lookup nodes;
  private final Lookup pods;
  private final DriverTokens drivers;
  private final Authorizer authorizer;

  /**
   * @param drivers the token audiences that CSI drivers request
   */
  public NodeRestriction(Lookup nodes, Lookup pods, DriverTokens drivers, Authorizer authorizer) {
    this.drivers = drivers;
    this.nodes = nodes;
    this.pods = pods;
    this.authorizer = authorizer;
  }

  @Override
  public String name() {
    return "NodeRestriction";
  }

  /** Checks token requests before the default audience is applied. */
  @Override
  public void admit(AdmissionRequest request) {
    Call call = request.call();
    JsonObject asked = request.object();
    String node = call.user().nodeName();
    if (!node.isEmpty()
        && asked != null
        && request.isOf("", "serviceaccounts")
        && call.subresource().equals("token")) {
      token(call, asked.ensureObject("spec"), node);
    }
  }

  private void token(Call call, JsonObject asked, String node) {
    JsonObject bound = asked.object("boundObjectRef");
    if (bound == null
        || !bound.string("kind", "").equals("Pod")
        || bound.string("name", "").isEmpty()) {
      throw refuse(call, node, "requested token not bound to a pod");
    }
    if (bound.string("uid", "").isEmpty()) {
      throw refuse(call, node, "requested token with a pod binding without a uid");
    }
    JsonObject pod = pods.find(call.namespace(), bound.string("name", ""));
    if (pod == null) {
      throw pods.resource().notFound(bound.string("name", ""));
    }
    if (!node.equals(pod.stringAt("spec", "nodeName"))) {
      throw refuse(call, node, "requested token bound to a pod scheduled on a different node");
    }
    List<String> audiences = asked.strings("audiences");
    if (audiences.size() > 1) {
      throw refuse(call, node, "may only request 0 or 1 audiences");
    }
    String audience = audiences.isEmpty() ? "" : audiences.getFirst();
    if (!PodReferences.hasToken(pod, audience)
        && !drivers.has(pod, audience)
        && !mayRequest(call, audience)) {
      throw refuse(
          call, node, "audience \"" + audience + "\" not found in pod spec volume or by a role");
    }
  }

  /** Image credential providers need audiences that no pod spec mentions. */
  private boolean mayRequest(Call call, String audience) {
    Attributes attributes =
        Attributes.ofResource(
            call.user(),
            "request-serviceaccounts-token-audience",
            "",
            audience,
            call.namespace(),
            call.name());
    return authorizer.decide(attributes) instanceof Decision.Allow;
  }

  @Override
  public void validate(AdmissionRequest request) {
    Call call = request.call();
    String node = call.user().nodeName();
    if (call.user().name().equals(User.NODE_PREFIX)
        && call.user().groups().contains(User.NODES_GROUP)) {
      throw call.resource()
          .forbidden(
              call.name(), "could not determine node from user \"" + User.NODE_PREFIX + "\"");
    }
    if (node.isEmpty()) {
      return;
    }
    switch (call.type().groupResource()) {
      case "nodes" -> node(request, node);
      case "pods" -> pod(request, node);
      case "persistentvolumeclaims" -> claim(request, node);
      case "certificatesigningrequests.certificates.k8s.io" -> certificate(request, node);
      case "csinodes.storage.k8s.io" -> ownName(request, node);
      case "leases.coordination.k8s.io" -> {
        if (!call.namespace().equals("kube-node-lease")) {
          throw refuse(call, node, "can only access leases in the namespace kube-node-lease");
        }
        ownName(request, node);
      }
      case "resourceslices.resource.k8s.io" -> {
        JsonObject slice = request.old() == null ? request.object() : request.old();
        if (slice != null && !node.equals(slice.stringAt("spec", "nodeName"))) {
          throw refuse(call, node, "can only write its own ResourceSlices");
        }
      }
      default -> {
        // Other resources are covered by authorization.
      }
    }
  }

  private static void ownName(AdmissionRequest request, String node) {
    JsonObject object = request.old() == null ? request.object() : request.old();
    if (object != null && !node.equals(ObjectMeta.name(object))) {
      throw refuse(
          request.call(), node, "can only write the object with the same name as the node");
    }
  }

  private static void claim(AdmissionRequest request, String node) {
    Call call = request.call();
    JsonObject claim = request.object();
    JsonObject old = request.old();
    if (claim == null || old == null || !call.subresource().equals("status")) {
      throw refuse(call, node, "may only update PVC status");
    }
    List<String> others =
        Stream.of("metadata", "spec", "status")
            .flatMap(part -> Difference.between(part, old.get(part), claim.get(part)).stream())
            .map(Difference::path)
            .filter(path -> RESIZING.stream().noneMatch(path::startsWith))
            .toList();
    if (!others.isEmpty()) {
      throw refuse(
          call,
          node,
          "is not allowed to update fields other than the resize status: "
              + String.join(", ", others));
    }
  }

  private static void certificate(AdmissionRequest request, String node) {
    JsonObject asked = request.object();
    if (asked == null || request.old() != null) {
      return;
    }
    String prefix = SIGNERS.get(String.valueOf(asked.stringAt("spec", "signerName")));
    if (prefix != null
        && !CertificateSigners.parse(request.call(), asked).commonName().equals(prefix + node)) {
      throw refuse(request.call(), node, "can only create a node CSR with CN=" + prefix + node);
    }
  }

  private static void node(AdmissionRequest request, String node) {
    Call call = request.call();
    JsonObject object = request.object();
    String name =
        object == null ? call.name() : Objects.toString(object.stringAt("metadata", "name"), "");
    if (!name.equals(node)) {
      throw refuse(call, node, "is not allowed to modify node \"" + name + "\"");
    }
    if (object == null) {
      return;
    }
    JsonObject old = request.old();
    if (old != null && !Objects.equals(old.at("spec", "taints"), object.at("spec", "taints"))) {
      throw refuse(call, node, "is not allowed to modify taints");
    }
    if (!owners(old).equals(owners(object))) {
      // With an owner reference, a node could have itself garbage collected and re-register without
      // its taints.
      throw refuse(call, node, "is not allowed to modify ownerReferences");
    }
    if (!podCidrs(old).equals(podCidrs(object))) {
      // Other nodes route these CIDRs to this node.
      throw refuse(call, node, "is not allowed to set podCIDR or podCIDRs");
    }
    Object source = object.at("spec", "configSource");
    if (source != null && (old == null || !source.equals(old.at("spec", "configSource")))) {
      throw refuse(call, node, "is not allowed to set a configSource");
    }
    List<String> forbidden = NodeLabels.forbidden(labels(old), labels(object));
    if (!forbidden.isEmpty()) {
      throw refuse(call, node, "is not allowed to modify labels: " + String.join(", ", forbidden));
    }
  }

  private static List<JsonObject> owners(@Nullable JsonObject object) {
    return object == null ? List.of() : object.ensureObject("metadata").objects("ownerReferences");
  }

  private static List<String> podCidrs(@Nullable JsonObject node) {
    JsonObject spec = node == null ? null : node.object("spec");
    return spec == null
        ? List.of()
        : Stream.concat(Stream.of(spec.string("podCIDR", "")), spec.strings("podCIDRs").stream())
            .filter(cidr -> !cidr.isEmpty())
            .distinct()
            .toList();
  }

  private static JsonObject labels(@Nullable JsonObject object) {
    JsonObject labels = object == null ? null : object.objectAt("metadata", "labels");
    return labels == null ? new JsonObject() : labels;
  }

  private void pod(AdmissionRequest request, String node) {
    Call call = request.call();
    if (!List.of("", "status", "eviction").contains(call.subresource())) {
      throw refuse(
          call,
          node,
          "requested an unexpected pod subresource \""
              + call.subresource()
              + "\", only 'status' and 'eviction' are allowed");
    }
    JsonObject pod =
        request.operation() == AdmissionRequest.Operation.CREATE ? request.object() : request.old();
    if (pod == null) {
      return;
    }
    String bound = Objects.toString(pod.stringAt("spec", "nodeName"), "");
    switch (request.operation()) {
      case CREATE -> {
        if (call.subresource().isEmpty()) {
          mirror(call, pod, bound, node);
        } else {
          eviction(call, node);
        }
      }
      case UPDATE -> {
        boolean status = call.subresource().equals("status");
        if (!status || !bound.equals(node)) {
          throw refuse(call, node, "can only update the status of pods that are bound to itself");
        }
        podStatus(call, pod, Objects.requireNonNull(request.object()), node);
      }
      case DELETE -> {
        if (!bound.equals(node)) {
          throw refuse(call, node, "can only delete pods that are bound to itself");
        }
      }
      case CONNECT -> {
        // Already rejected by the subresource check above.
      }
    }
  }

  private static void podStatus(Call call, JsonObject old, JsonObject pod, String node) {
    if (!labels(old).equals(labels(pod))) {
      throw refuse(call, node, "cannot update labels through pod status");
    }
    for (String field : CLAIMS_OF_PODS) {
      if (!Objects.equals(old.at("status", field), pod.at("status", field))) {
        throw refuse(call, node, "cannot update status." + field);
      }
    }
  }

  /** Runs before the eviction is charged to the pod's disruption budget. */
  private void eviction(Call call, String node) {
    JsonObject pod = pods.find(call.namespace(), call.name());
    if (pod == null) {
      throw pods.resource().notFound(call.name());
    }
    if (!node.equals(pod.stringAt("spec", "nodeName"))) {
      throw refuse(call, node, "can only evict pods that are bound to itself");
    }
  }

  /** A mirror pod must not reference other objects, or its node would gain read access to them. */
  private void mirror(Call call, JsonObject pod, String bound, String node) {
    if (!PodReferences.isMirror(pod) || !bound.equals(node)) {
      throw refuse(call, node, "can only create mirror pods that are bound to itself");
    }
    List<JsonObject> owners = owners(pod);
    JsonObject self = nodes.find("", node);
    if (owners.size() != 1 || self == null || !isOwner(owners.getFirst(), self)) {
      throw refuse(
          call, node, "can only create pods with a controller owner reference set to itself");
    }
    String reference = PodReferences.anyReference(pod);
    if (reference != null) {
      throw refuse(call, node, "can not create pods that reference " + reference);
    }
  }

  private static boolean isOwner(JsonObject owner, JsonObject node) {
    return owner.string("apiVersion", "").equals("v1")
        && owner.string("kind", "").equals("Node")
        && owner.string("name", "").equals(ObjectMeta.name(node))
        && owner.string("uid", "").equals(ObjectMeta.uid(node))
        && owner.bool("controller")
        && !owner.bool("blockOwnerDeletion");
  }

  private static StatusException refuse(Call call, String node, String why) {
    return call.resource().forbidden(call.name(), "node \"" + node + "\" " + why);
  }
}
