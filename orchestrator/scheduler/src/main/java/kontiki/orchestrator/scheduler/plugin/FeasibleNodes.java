package kontiki.orchestrator.scheduler.plugin;

import java.util.function.ToIntFunction;
import kontiki.orchestrator.scheduler.model.NodeInfo;

/** The nodes that passed the filters for one pod, as a score plugin sees them. */
public interface FeasibleNodes {
  int size();

  NodeInfo get(int position);

  /**
   * Applies a function to each node, or reuses its result for an earlier pod. A plugin has at most
   * one such function. It may read the node, and of the pod only {@link PodInfo.NodeRequirements}.
   */
  long[] scoreEach(ScorePlugin plugin, ToIntFunction<NodeInfo> function);
}
