package kontiki.orchestrator.scheduler.plugin;

import java.util.List;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;

/** Ranks the feasible nodes for a pod. Implementations are pure and stateless. */
public interface ScorePlugin {
  /** The highest score of a plugin, before weighting. */
  long MOST = 100;

  String name();

  /** Returns a score from 0 to {@link #MOST} for each node, in the same order. */
  long[] score(PodInfo pod, Snapshot snapshot, List<NodeInfo> nodes);

  /** Scales the scores so that the largest becomes {@link #MOST}. */
  static long[] normalize(long[] scores, boolean smallIsGood) {
    long largest = 0;
    for (long score : scores) {
      largest = Math.max(largest, score);
    }
    for (int i = 0; i < scores.length; i++) {
      long part = largest == 0 ? 0 : scores[i] * MOST / largest;
      scores[i] = smallIsGood ? MOST - part : part;
    }
    return scores;
  }
}
