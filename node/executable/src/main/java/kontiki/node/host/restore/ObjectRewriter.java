package kontiki.node.host.restore;

import io.fabric8.kubernetes.api.model.Node;
import java.util.List;
import java.util.Set;
import kontiki.node.host.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.volume.Claims;
import kontiki.orchestrator.client.volume.NodeDisk;

/**
 * Turns a backup's objects into those to create in a running cluster: without what the cluster
 * assigns, and without what a controller creates again. Pure.
 *
 * @param source the namespace in the backup
 * @param target the namespace to create
 */
record ObjectRewriter(String source, String target) {
  static final String PVCS = "persistentvolumeclaims";

  /** What pods need comes before them. A quota comes last, or it would refuse objects at first. */
  private static final List<String> FIRST =
      List.of(
          "serviceaccounts",
          "secrets",
          "configmaps",
          "limitranges",
          "roles.rbac.authorization.k8s.io",
          "rolebindings.rbac.authorization.k8s.io",
          "networkpolicies.networking.k8s.io",
          "services");

  private static final Set<String> RECREATED_BY_OWNER =
      Set.of(
          "pods",
          "replicasets.apps",
          "controllerrevisions.apps",
          "endpointslices.discovery.k8s.io");

  private static final List<String> JOB_LABELS =
      List.of("controller-uid", "batch.kubernetes.io/controller-uid");

  /**
   * An operator's custom resources come after the objects that it would otherwise create itself.
   */
  static int order(Stored stored) {
    if (FIRST.contains(stored.resource())) {
      return FIRST.indexOf(stored.resource());
    }
    JsonObject object = stored.object();
    boolean isBuiltIn =
        ResourceCatalog.builtin().byKind(object.string("apiVersion", ""), object.string("kind", ""))
            != null;
    return FIRST.size() + (stored.resource().equals("resourcequotas") ? 2 : isBuiltIn ? 0 : 1);
  }

  static boolean isRestored(Stored stored) {
    JsonObject object = stored.object();
    JsonObject metadata = object.objectOrEmpty("metadata");
    List<JsonObject> owners = metadata.objects("ownerReferences");
    if (metadata.has("deletionTimestamp")
        || RECREATED_BY_OWNER.contains(stored.resource())
            && owners.stream().anyMatch(owner -> owner.bool("controller"))) {
      return false;
    }
    return switch (stored.resource()) {
      case "events", "events.events.k8s.io", "leases.coordination.k8s.io" -> false;
      case "endpoints" ->
          !metadata.objectOrEmpty("labels").has("endpoints.kubernetes.io/managed-by");
      case "pods" ->
          !Set.of("Succeeded", "Failed").contains(object.stringOrEmpty("status", "phase"));
      // A finished Job must not run again.
      case "jobs.batch" ->
          object.objectOrEmpty("status").objects("conditions").stream()
              .noneMatch(one ->
                  Set.of("Complete", "Failed").contains(one.string("type", ""))
                      && "True".equals(one.string("status")));
      case PVCS -> owners.stream().noneMatch(owner -> "Pod".equals(owner.string("kind")));
      default -> true;
    };
  }

  /** Returns the object to create. Its owners are set later, when they have their UIDs. */
  JsonObject rewrite(Stored stored) {
    JsonObject object = stored.object().deepCopy();
    JsonObject old = object.objectOrEmpty("metadata");
    JsonObject metadata = JsonObject.of("name", stored.name(), "namespace", target);
    List.of("labels", "annotations", "managedFields")
        .forEach(field -> metadata.putUnlessNull(field, old.get(field)));
    object.put("metadata", metadata).remove("status");
    JsonObject spec = object.objectOrEmpty("spec");
    JsonObject annotations = metadata.objectOrEmpty("annotations");
    switch (stored.resource()) {
      case "services" -> rewriteService(spec);
      case "pods" -> List.of("nodeName", "priority", "ephemeralContainers").forEach(spec::remove);
      case "jobs.batch" -> {
        if (!spec.bool("manualSelector")) {
          spec.remove("selector");
          JOB_LABELS.forEach(metadata.objectOrEmpty("labels")::remove);
          JOB_LABELS.forEach(spec.objectOrEmpty("template", "metadata", "labels")::remove);
        }
      }
      case "secrets" -> {
        if ("kubernetes.io/service-account-token".equals(object.string("type"))) {
          object.remove("data");
          annotations.remove("kubernetes.io/service-account.uid");
        }
      }
      case "rolebindings.rbac.authorization.k8s.io" ->
          object.objects("subjects").stream()
              .filter(subject -> source.equals(subject.string("namespace")))
              .forEach(subject -> subject.put("namespace", target));
      case PVCS -> {
        List.of(Claims.COMPLETED, Claims.CHOSEN, Claims.SELECTED_NODE).forEach(annotations::remove);
        if (spec.has("volumeName")) {
          List.of("dataSource", "dataSourceRef").forEach(spec::remove);
        }
      }
      default -> {}
    }
    return object;
  }

  /** A copy beside the original cannot have its ports and addresses. */
  private void rewriteService(JsonObject spec) {
    if (!"None".equals(spec.string("clusterIP"))) {
      List.of("clusterIP", "clusterIPs").forEach(spec::remove);
    }
    if (!source.equals(target)) {
      List.of("healthCheckNodePort", "loadBalancerIP", "externalIPs").forEach(spec::remove);
      spec.objects("ports").forEach(port -> port.remove("nodePort"));
    }
  }

  /** Returns a PV like the original, for a new directory on a node, and reserved for its PVC. */
  JsonObject volume(JsonObject original, String handle, String claim, Node node) {
    String name = node.getMetadata().getName();
    String hostname = "kubernetes.io/hostname";
    JsonObject onNode =
        JsonObject.of("key", hostname, "operator", "In")
            .put("values", List.of(LabelSelectors.labels(node).getOrDefault(hostname, name)));
    JsonObject terms =
        JsonObject.of(
            "nodeSelectorTerms", List.of(JsonObject.of("matchExpressions", List.of(onNode))));
    JsonObject spec = original.objectOrEmpty("spec").deepCopy();
    spec.put("claimRef", JsonObject.of("namespace", target, "name", claim))
        .put("nodeAffinity", JsonObject.of("required", terms))
        .ensureObject("csi")
        .put("volumeHandle", handle);
    JsonObject annotations =
        JsonObject.of("pv.kubernetes.io/provisioned-by", NodeDisk.DRIVER)
            .put(Claims.SELECTED_NODE, name)
            .put(NodeDisk.HAS_DATA, "true");
    return JsonObject.of("apiVersion", "v1", "kind", "PersistentVolume", "spec", spec)
        .put("metadata", JsonObject.of("name", handle, "annotations", annotations));
  }
}
