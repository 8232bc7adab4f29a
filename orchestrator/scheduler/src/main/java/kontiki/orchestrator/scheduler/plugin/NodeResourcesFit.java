package kontiki.orchestrator.scheduler.plugin;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Resources;
import kontiki.orchestrator.scheduler.model.Snapshot;

/** Rejects nodes without enough allocatable resources, and scores nodes by utilization. */
public final class NodeResourcesFit implements FilterPlugin, ScorePlugin {
  private final ResourceStrategy strategy;
  private final Set<String> ignored;

  /**
   * @param ignored the names or groups of extended resources that are managed elsewhere
   */
  public NodeResourcesFit(ResourceStrategy strategy, Set<String> ignored) {
    this.strategy = strategy;
    this.ignored = Set.copyOf(ignored);
  }

  @Override
  public String name() {
    return "NodeResourcesFit";
  }

  @Override
  public NodeTest prepare(PodInfo pod, Snapshot snapshot) {
    return node -> test(pod, node);
  }

  private Verdict test(PodInfo pod, NodeInfo node) {
    List<String> missing = new ArrayList<>();
    boolean resolvable = true;
    if (node.pods().size() + 1 > node.maxPods()) {
      missing.add("Too many pods");
    }
    Resources wanted = pod.requests();
    Resources all = node.allocatable();
    Resources used = node.requested();
    if (lacks(wanted.milliCpu(), used.milliCpu(), all.milliCpu())) {
      missing.add("Insufficient cpu");
      resolvable &= wanted.milliCpu() <= all.milliCpu();
    }
    if (lacks(wanted.memory(), used.memory(), all.memory())) {
      missing.add("Insufficient memory");
      resolvable &= wanted.memory() <= all.memory();
    }
    if (lacks(wanted.storage(), used.storage(), all.storage())) {
      missing.add("Insufficient ephemeral-storage");
      resolvable &= wanted.storage() <= all.storage();
    }
    for (var e : wanted.extended().entrySet()) {
      if (ignored.contains(e.getKey()) || ignored.contains(e.getKey().split("/", 2)[0])) {
        continue;
      }
      long there = all.extended().getOrDefault(e.getKey(), 0L);
      long taken = used.extended().getOrDefault(e.getKey(), 0L);
      if (lacks(e.getValue(), taken, there)) {
        missing.add("Insufficient " + e.getKey());
        resolvable &= e.getValue() <= there;
      }
    }
    return missing.isEmpty() ? Verdict.OK : new Verdict.Refused(missing, resolvable);
  }

  private static boolean lacks(long wanted, long used, long all) {
    return wanted > 0 && wanted > all - used;
  }

  @Override
  public long[] score(PodInfo pod, Snapshot snapshot, List<NodeInfo> nodes) {
    long[] scores = new long[nodes.size()];
    for (int i = 0; i < scores.length; i++) {
      scores[i] = strategy.score(pod, nodes.get(i));
    }
    return scores;
  }

  @Override
  public Set<ClusterChange> helpedBy() {
    return Set.of(
        ClusterChange.NODE_ADDED,
        ClusterChange.NODE_RESOURCES,
        ClusterChange.POD_GONE,
        ClusterChange.POD_SHRUNK);
  }
}
