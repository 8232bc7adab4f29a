package kontiki.node.kubelet.pod;

/**
 * Decides in which periods the container runtime is relisted. On a node without pods, a relist can
 * only find orphans, so most are skipped. Not thread-safe.
 */
final class RelistSchedule {
  private static final int PERIODS_SKIPPED_WITHOUT_PODS = 4;

  private int periodsToSkip;

  /** Called once in each period. */
  boolean isDue(boolean hasPods) {
    if (hasPods || periodsToSkip == 0) {
      periodsToSkip = 0;
      return true;
    }
    periodsToSkip--;
    return false;
  }

  /** Records that a relist found no sandboxes and no containers. */
  void onRuntimeEmpty() {
    periodsToSkip = PERIODS_SKIPPED_WITHOUT_PODS;
  }
}
