package kontiki.node.setup.maintenance.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import kontiki.node.setup.maintenance.backup.Manifest.VolumeCopy;
import kontiki.node.setup.maintenance.backup.NodeTask.Volume;
import kontiki.node.setup.spec.ProgramName;

/** Decides what each node does in a backup, in which order, and within which budgets. Pure. */
final class TaskPlanner {
  /** Bounds the manifest. A namespace with more gets no copies of further volumes. */
  static final int MAX_RETAINED_COPIES = 1000;

  private static final long MIN_BUDGET_SECONDS = 60;

  private final BackupSettings settings;

  private final CopyHistory history;
  private final Map<String, List<BackupPlan.Planned>> byNode = new HashMap<>();
  private final Map<String, Set<String>> nodesByNamespace = new HashMap<>();
  private final Map<String, List<VolumeCopy>> retainedByNamespace;
  private final Map<String, String> refusals = new HashMap<>();

  TaskPlanner(BackupSettings settings, BackupPlan plan, BackupScope scope, CopyHistory history) {
    this.settings = settings;

    this.history = history;
    this.retainedByNamespace =
        history.protectedCopies().stream()
            .filter(copy -> !plan.volumes().containsKey(copy.handle()))
            .collect(Collectors.groupingBy(copy -> BackupPlan.namespaceOf(copy.claim())));
    for (BackupPlan.Planned volume : plan.volumes().values()) {
      if (!scope.includesClaim(volume.claim())) {
        continue;
      }
      String namespace = BackupPlan.namespaceOf(volume.claim());
      if (retainedByNamespace.getOrDefault(namespace, List.of()).size() >= MAX_RETAINED_COPIES
          && history.best(volume.handle()).isEmpty()) {
        refusals.put(
            volume.handle(),
            "its namespace has copies of %d deleted volumes: discard them with '%s backup rm --deleted %s'"
                .formatted(MAX_RETAINED_COPIES, ProgramName.NAME, namespace));
      } else {
        byNode.computeIfAbsent(volume.node(), _ -> new ArrayList<>()).add(volume);
        nodesByNamespace.computeIfAbsent(namespace, _ -> new HashSet<>()).add(volume.node());
      }
    }
  }

  /** Returns why volumes are in no task, by handle. */
  Map<String, String> refusals() {
    return refusals;
  }

  /** Returns a node's task. The namespaces that were smallest last time come first. */
  NodeTask.Save taskOf(String node, String id, boolean withHost) {
    Map<String, Long> sizes = new TreeMap<>();
    List<Volume> volumes = new ArrayList<>();
    for (BackupPlan.Planned each : byNode.getOrDefault(node, List.of())) {
      Optional<VolumeCopy> last = history.best(each.handle());
      sizes.merge(
          BackupPlan.namespaceOf(each.claim()),
          last.map(copy -> copy.details().bytes()).orElse(0L),
          Long::sum);
      String parent =
          last.filter(copy -> copy.isGood() && copy.node().equals(node))
              .map(VolumeCopy::snapshot)
              .orElse("");
      volumes.add(new Volume(each.handle(), each.claim(), each.hasData(), parent, each.hostPath()));
    }
    volumes.sort(
        Comparator.comparingLong(
                (Volume each) -> sizes.getOrDefault(BackupPlan.namespaceOf(each.claim()), 0L))
            .thenComparing(Volume::claim));
    Map<String, NodeTask.Budget> budgets = new TreeMap<>();
    sizes.keySet().forEach(namespace -> budgets.put(namespace, budgetOf(namespace, node)));
    return new NodeTask.Save(
        id,
        volumes,
        withHost,
        settings.images(),
        new NodeTask.Limits(settings.maxPauseSeconds(), budgets));
  }

  /** A namespace on more nodes than work at a time gets a share of its time on each. */
  private NodeTask.Budget budgetOf(String namespace, String node) {
    long seconds = settings.namespaceLimits().seconds();
    int nodes = nodesByNamespace.getOrDefault(namespace, Set.of()).size();
    long share = seconds * NodeChannel.PARALLEL_NODES / Math.max(NodeChannel.PARALLEL_NODES, nodes);
    return new NodeTask.Budget(
        Math.max(share, Math.min(seconds, MIN_BUDGET_SECONDS)),
        settings.namespaceLimits().bytes(),
        retainedByNamespace.getOrDefault(namespace, List.of()).stream()
            .filter(copy -> copy.node().equals(node))
            .mapToLong(copy -> copy.details().bytes())
            .sum());
  }
}
