package kontiki.orchestrator.scheduler;

import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.NodeList;
import kontiki.orchestrator.scheduler.plugin.FeasibleNodes;
import kontiki.orchestrator.scheduler.plugin.ScorePlugin;
import org.jspecify.annotations.Nullable;

/**
 * The filter results and scores that depend only on a node and on a pod's {@link
 * PodInfo.NodeRequirements}, by the node's index in the snapshot. Each is computed on first use and
 * kept until the node changes. Not thread-safe.
 */
final class NodeResults {
  /** One plugin's scores, before normalization. */
  private static final class Scores {
    private final BitSet known = new BitSet();
    private final int[] values;

    Scores(int nodes) {
      this.values = new int[nodes];
    }
  }

  private final BitSet filtered = new BitSet();
  private final FilterRunner.@Nullable Rejection[] rejections;
  private final IdentityHashMap<ScorePlugin, Scores> scores = new IdentityHashMap<>();

  NodeResults(int nodes) {
    this.rejections = new FilterRunner.Rejection[nodes];
  }

  /** Forgets the results of a node that changed. */
  void invalidate(int index) {
    filtered.clear(index);
    scores.values().forEach(ofPlugin -> ofPlugin.known.clear(index));
  }

  /** Returns the result of the node-local filters, and runs them if it is not known. */
  FilterRunner.@Nullable Rejection rejection(
      int index, IntFunction<FilterRunner.@Nullable Rejection> filters) {
    if (!filtered.get(index)) {
      rejections[index] = filters.apply(index);
      filtered.set(index);
    }
    return rejections[index];
  }

  /** Returns the nodes at the given indexes, for scoring. */
  FeasibleNodes select(NodeList nodes, int[] indexes) {
    return new FeasibleNodes() {
      @Override
      public int size() {
        return indexes.length;
      }

      @Override
      public NodeInfo get(int position) {
        return nodes.get(indexes[position]);
      }

      @Override
      public long[] scoreEach(ScorePlugin plugin, ToIntFunction<NodeInfo> function) {
        Scores ofPlugin = scores.computeIfAbsent(plugin, _ -> new Scores(nodes.size()));
        long[] out = new long[indexes.length];
        for (int i = 0; i < out.length; i++) {
          int index = indexes[i];
          if (!ofPlugin.known.get(index)) {
            ofPlugin.values[index] = function.applyAsInt(nodes.get(index));
            ofPlugin.known.set(index);
          }
          out[i] = ofPlugin.values[index];
        }
        return out;
      }
    };
  }
}
