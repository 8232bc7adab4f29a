package kontiki.node.setup.maintenance.backup.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.restore.StoredObjects.Stored;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Decides which objects of a namespace are restored, and in which order. Pure.
 *
 * @param claims the PVCs, which come first
 * @param passive what pods need, and all other built-in objects that create none
 * @param quotas they come before anything that creates pods, because they remove none later
 * @param workloads an operator's custom resources come last, after what it would otherwise create
 * @param terminating objects that are left out because they were being deleted
 */
record RestoreOrder(
    List<Stored> claims,
    List<Stored> passive,
    List<Stored> quotas,
    List<Stored> workloads,
    List<Stored> terminating) {

  private static final List<String> FIRST =
      List.of(
          "serviceaccounts",
          "secrets",
          "configmaps",
          "limitranges",
          "roles.rbac.authorization.k8s.io",
          "rolebindings.rbac.authorization.k8s.io");

  /**
   * Pods come first, before a controller can use up their share of a quota. Revisions and Jobs come
   * before their owners, which would otherwise create them again.
   */
  private static final List<String> WORKLOADS =
      List.of(
          "pods",
          "controllerrevisions.apps",
          "statefulsets.apps",
          "jobs.batch",
          "daemonsets.apps",
          "replicasets.apps",
          "replicationcontrollers",
          "deployments.apps",
          "cronjobs.batch",
          "horizontalpodautoscalers.autoscaling");

  private static final Set<String> RECREATED_BY_OWNER =
      Set.of("pods", "endpointslices.discovery.k8s.io");

  static RestoreOrder of(List<Stored> objects) {
    var order =
        new RestoreOrder(
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>());
    objects.stream()
        .filter(RestoreOrder::isNeeded)
        .forEach(stored -> order.listOf(stored).add(stored));
    order.passive.sort(byPosition(FIRST));
    // An operator that finds its resource would create the dependents of that resource itself.
    order.workloads.sort(
        byPosition(WORKLOADS).thenComparing(stored -> !hasController(stored.object())));
    return order;
  }

  /** A deleted PVC stays for as long as a pod uses it, which can be weeks, so it is restored. */
  private List<Stored> listOf(Stored stored) {
    if (stored.resource().equals(NamespaceContent.PVCS)) {
      return claims;
    } else if (stored.object().objectOrEmpty("metadata").has("deletionTimestamp")) {
      return terminating;
    } else if (stored.resource().equals("resourcequotas")) {
      return quotas;
    }
    return isBuiltIn(stored.object()) && !isBuiltInWorkload(stored.resource())
        ? passive
        : workloads;
  }

  static boolean isBuiltIn(JsonObject object) {
    return ResourceCatalog.builtin()
            .byKind(object.string("apiVersion", ""), object.string("kind", ""))
        != null;
  }

  static boolean isBuiltInWorkload(String resource) {
    return WORKLOADS.contains(resource);
  }

  private static Comparator<Stored> byPosition(List<String> resources) {
    return Comparator.comparingInt(
        stored -> Math.floorMod(resources.indexOf(stored.resource()), resources.size() + 1));
  }

  /** Leaves out events, finished pods, and what a controller creates again. */
  private static boolean isNeeded(Stored stored) {
    JsonObject object = stored.object();
    JsonObject metadata = object.objectOrEmpty("metadata");
    if (RECREATED_BY_OWNER.contains(stored.resource()) && hasController(object)) {
      return false;
    }
    return switch (stored.resource()) {
      case "events", "events.events.k8s.io" -> false;
      case "endpoints" ->
          !metadata.objectOrEmpty("labels").has("endpoints.kubernetes.io/managed-by");
      case "pods" ->
          !Set.of("Succeeded", "Failed").contains(object.stringOrEmpty("status", "phase"));
      case "resourceclaims.resource.k8s.io" ->
          metadata.objects("ownerReferences").stream()
              .noneMatch(owner -> owner.string("kind", "").equals("Pod"));
      case NamespaceContent.PVCS -> !BackupPlan.isEphemeral(object);
      // It would be signed again, perhaps with another namespace's identity for the old pod's key.
      case "podcertificaterequests.certificates.k8s.io" -> false;
      default -> true;
    };
  }

  static boolean hasController(JsonObject object) {
    return object.objectOrEmpty("metadata").objects("ownerReferences").stream()
        .anyMatch(owner -> owner.bool("controller"));
  }

  /**
   * Returns a quota without its limits on the number of these workloads. They may exceed a limit
   * that was lowered after they were created.
   */
  JsonObject relaxed(JsonObject quota) {
    JsonObject relaxed = quota.deepCopy();
    JsonObject hard = relaxed.objectOrEmpty("spec", "hard");
    workloads.stream()
        .map(Stored::resource)
        .filter(resource -> !resource.equals("pods"))
        .forEach(resource -> List.of(resource, "count/" + resource).forEach(hard::remove));
    return relaxed;
  }

  /** Returns all objects to create. */
  List<Stored> all() {
    return Stream.of(claims, passive, quotas, workloads).flatMap(List::stream).toList();
  }
}
