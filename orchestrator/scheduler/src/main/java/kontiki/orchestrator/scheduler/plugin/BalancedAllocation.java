package kontiki.orchestrator.scheduler.plugin;

import java.util.Set;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.ResourceAmounts;

/** Prefers nodes on which resources such as CPU and memory would be evenly utilized. */
public final class BalancedAllocation implements ScorePlugin {
  private final Set<String> resources;

  public BalancedAllocation(Set<String> resources) {
    this.resources = Set.copyOf(resources);
  }

  @Override
  public String name() {
    return "NodeResourcesBalancedAllocation";
  }

  @Override
  public long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes) {
    if (resources.stream().allMatch(name -> pod.requests().amount(name) == 0)) {
      // The pod requests none of the resources, so it cannot affect the balance.
      return new long[nodes.size()];
    }
    return nodes.scoreEach(this, node -> (int) ((1 - deviation(pod, node)) * MAX_SCORE));
  }

  /** Returns the standard deviation of the utilization with the pod added. */
  private double deviation(PodInfo pod, NodeInfo node) {
    int count = 0;
    double sum = 0;
    double squares = 0;
    for (String name : resources) {
      long allocatable = node.allocatable().amount(name);
      if (allocatable > 0) {
        long used = ResourceAmounts.sum(node.requested().amount(name), pod.requests().amount(name));
        double fraction = Math.min(1, (double) used / allocatable);
        count++;
        sum += fraction;
        squares += fraction * fraction;
      }
    }
    double mean = count == 0 ? 0 : sum / count;
    return count == 0 ? 0 : Math.sqrt(Math.max(0, squares / count - mean * mean));
  }
}
