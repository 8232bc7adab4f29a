package kontiki.orchestrator.apiserver.registry;

import java.util.Set;
import kontiki.orchestrator.api.catalog.ResourceType;

/** The differences between kinds in how a delete request is checked and answered. Pure. */
public final class DeletionRules {
  /** Resources that respond with the deleted object, in addition to those whose strategy does. */
  private static final Set<String> RETURNS_OBJECT =
      Set.of(
          "podtemplates",
          "resourcequotas",
          "serviceaccounts",
          "csidrivers.storage.k8s.io",
          "csinodes.storage.k8s.io",
          "storageclasses.storage.k8s.io",
          "volumeattachments.storage.k8s.io",
          "volumeattributesclasses.storage.k8s.io",
          "deviceclasses.resource.k8s.io",
          "resourceclaims.resource.k8s.io",
          "resourceclaimtemplates.resource.k8s.io",
          "resourceslices.resource.k8s.io");

  private static final Set<String> SYSTEM_PRIORITY_CLASSES =
      Set.of("system-cluster-critical", "system-node-critical");

  private DeletionRules() {}

  /** Returns whether a completed deletion responds with the object instead of a Status. */
  public static boolean returnsObject(ResourceCall call) {
    return call.resource().strategy().returnsDeletedObject()
        || RETURNS_OBJECT.contains(call.type().groupResource());
  }

  /** Returns whether an object gets a deletion timestamp even if it is removed immediately. */
  static boolean isGraceful(ResourceType type) {
    return type.groupResource().equals("pods");
  }

  /** Rejects the deletion of a protected object, and warns if a Job's pods will be orphaned. */
  public static void check(ResourceCall call, DeleteOptions options) {
    String resource = call.type().groupResource();
    if (resource.equals("priorityclasses.scheduling.k8s.io")
        && SYSTEM_PRIORITY_CLASSES.contains(call.name())) {
      throw call.forbidden("this is a system priority class and cannot be deleted");
    }
    if (resource.equals("jobs.batch")
        && options.propagation() == DeleteOptions.Propagation.DEFAULT) {
      call.warn(
          "child pods are preserved by default when jobs are deleted; set"
              + " propagationPolicy=Background to remove them or set propagationPolicy=Orphan to"
              + " suppress this warning");
    }
  }
}
