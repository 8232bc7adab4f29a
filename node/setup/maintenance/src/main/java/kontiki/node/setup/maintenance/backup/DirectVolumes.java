package kontiki.node.setup.maintenance.backup;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.orchestrator.api.backup.BackupCoverage;
import kontiki.orchestrator.api.tree.JsonObject;

/** Finds the workloads that keep data in volumes without a PVC, which no backup has. Stateless. */
public final class DirectVolumes {
  /** Keeps one namespace from making the manifest too large. */
  private static final int MAX_PER_NAMESPACE = 100;

  private static final SortedMap<String, String> API_ROOTS =
      new TreeMap<>(
          Map.of(
              "CronJob", "/apis/batch/v1/",
              "DaemonSet", "/apis/apps/v1/",
              "Deployment", "/apis/apps/v1/",
              "Job", "/apis/batch/v1/",
              "Pod", "/api/v1/",
              "ReplicaSet", "/apis/apps/v1/",
              "ReplicationController", "/api/v1/",
              "StatefulSet", "/apis/apps/v1/"));

  private DirectVolumes() {}

  /** Returns phrases such as "writes to the hostPath volume /srv", by NAMESPACE/KIND/NAME. */
  public static SortedMap<String, String> find(ClusterApi api) {
    SortedMap<String, String> found = new TreeMap<>();
    Map<String, Integer> counts = new HashMap<>();
    API_ROOTS.forEach((kind, root) -> {
      String type = kind.toLowerCase(Locale.ROOT);
      for (JsonObject object :
          api.list(
              root + type + "s", "", each -> !BackupCoverage.directVolumes(kind, each).isEmpty())) {
        String namespace = object.stringOrEmpty("metadata", "namespace");
        if (counts.merge(namespace, 1, Integer::sum) > MAX_PER_NAMESPACE) {
          found.put("namespace " + namespace, "has more workloads with such volumes");
          continue;
        }
        List<String> volumes = BackupCoverage.directVolumes(kind, object);
        found.put(
            namespace + "/" + type + "/" + object.stringOrEmpty("metadata", "name"),
            "writes to " + ErrorText.oneLine(String.join(" and ", volumes)));
      }
    });
    return found;
  }
}
