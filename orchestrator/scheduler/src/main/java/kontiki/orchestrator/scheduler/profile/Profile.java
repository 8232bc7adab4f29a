package kontiki.orchestrator.scheduler.profile;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.scheduler.plugin.ResourceStrategy;
import org.jspecify.annotations.Nullable;

/**
 * The scheduling configuration for one schedulerName.
 *
 * @param filters the enabled filter plugins
 * @param weights the enabled score plugins with their weights
 * @param preempts whether preemption is enabled
 * @param percentage the percentageOfNodesToScore; 0 selects an adaptive value
 */
public record Profile(
    String name,
    Set<String> filters,
    Map<String, Integer> weights,
    boolean preempts,
    int percentage,
    Settings settings) {
  public static final String DEFAULT_NAME = "default-scheduler";

  public Profile {
    filters = Set.copyOf(filters);
    weights = Map.copyOf(weights);
  }

  /**
   * The arguments of individual plugins.
   *
   * @param fit the scoring strategy of NodeResourcesFit
   * @param ignored the resources and resource groups that NodeResourcesFit ignores
   * @param balanced the resources that should be evenly utilized
   * @param spread the default topology spread constraints; null for the system defaults
   * @param affinity a node affinity applied to every pod in addition to its own
   */
  public record Settings(
      ResourceStrategy fit,
      Set<String> ignored,
      Set<String> balanced,
      @Nullable List<TopologySpreadConstraint> spread,
      @Nullable NodeAffinity affinity,
      Neighbours neighbours,
      Candidates candidates) {
    public static final Settings DEFAULT =
        new Settings(
            ResourceStrategy.LEAST_ALLOCATED,
            Set.of(),
            Set.of("cpu", "memory"),
            null,
            null,
            new Neighbours(1, false),
            new Candidates(10, 100));

    public Settings {
      ignored = Set.copyOf(ignored);
      balanced = Set.copyOf(balanced);
    }
  }

  /**
   * The arguments of InterPodAffinity.
   *
   * @param required the score weight of an existing pod's required affinity to the incoming pod
   * @param ignoresPresent whether to ignore the preferred terms of existing pods
   */
  public record Neighbours(int required, boolean ignoresPresent) {}

  /** The arguments of DefaultPreemption: the minimum number of candidate nodes to compare. */
  public record Candidates(int percentage, int absolute) {
    public int of(int nodes) {
      return Math.clamp((long) nodes * percentage / 100, Math.min(absolute, nodes), nodes);
    }
  }

  /** Returns a profile with the default plugins of kube-scheduler. */
  public static Profile of(String name) {
    return new PluginChoice().profile(name, 0, Settings.DEFAULT);
  }
}
