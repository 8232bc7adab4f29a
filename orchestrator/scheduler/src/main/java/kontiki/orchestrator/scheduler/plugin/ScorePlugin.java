package kontiki.orchestrator.scheduler.plugin;

import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;

/** Ranks the feasible nodes for a pod. Implementations are pure and stateless. */
public interface ScorePlugin {
  /** The highest score of a plugin, before weighting. */
  long MAX_SCORE = 100;

  String name();

  /** Returns a score from 0 to {@link #MAX_SCORE} for each node, in the same order. */
  long[] score(PodInfo pod, ClusterSnapshot snapshot, FeasibleNodes nodes);

  /** Scales the scores so that the largest becomes {@link #MAX_SCORE}. */
  static long[] normalize(long[] scores, boolean reverse) {
    long largest = 0;
    for (long score : scores) {
      largest = Math.max(largest, score);
    }
    for (int i = 0; i < scores.length; i++) {
      long scaled = largest == 0 ? 0 : scores[i] * MAX_SCORE / largest;
      scores[i] = reverse ? MAX_SCORE - scaled : scaled;
    }
    return scores;
  }
}
