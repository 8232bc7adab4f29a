package kontiki.node.setup.maintenance.backup;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Checks the PVCs that {@linkplain BackupCoverage#HOST_PATH stand for a node's path}. Any tenant
 * can write that annotation, so a path is copied only once a pod has been admitted that writes to
 * it and lists the PVC. Stateless.
 */
final class HostPathClaims {
  private record Use(String claim, String path) {}

  private HostPathClaims() {}

  /** Returns the plan without the paths that neither a pod nor an earlier copy confirms. */
  static BackupPlan confirm(BackupPlan plan, ClusterApi api, CopyHistory history) {
    if (plan.volumes().values().stream().allMatch(volume -> volume.hostPath().isEmpty())) {
      return plan;
    }
    return confirm(
        plan,
        api.list("/api/v1/pods", "", pod -> !BackupCoverage.writtenHostPaths(pod).isEmpty()),
        history);
  }

  static BackupPlan confirm(BackupPlan plan, Iterable<JsonObject> pods, CopyHistory history) {
    Set<Use> uses = new HashSet<>();
    for (JsonObject pod : pods) {
      for (JsonObject volume : pod.objectOrEmpty("spec").objects("volumes")) {
        String claim =
            pod.stringOrEmpty("metadata", "namespace")
                + "/"
                + volume.stringOrEmpty("persistentVolumeClaim", "claimName");
        BackupCoverage.writtenHostPaths(pod).forEach(path -> uses.add(new Use(claim, path)));
      }
    }
    BackupPlan confirmed = new BackupPlan(new TreeMap<>(), new TreeMap<>(plan.omitted()));
    for (BackupPlan.Planned volume : plan.volumes().values()) {
      String path = volume.hostPath();
      if (path.isEmpty()
          || uses.contains(new Use(volume.claim(), path))
          || history
              .best(volume.handle())
              .filter(copy -> copy.details().hostPath().equals(path))
              .isPresent()) {
        confirmed.volumes().put(volume.handle(), volume);
      } else {
        confirmed.omitted().put(volume.claim(), "stands for a bind mount that no pod writes to");
      }
    }
    return confirmed;
  }
}
