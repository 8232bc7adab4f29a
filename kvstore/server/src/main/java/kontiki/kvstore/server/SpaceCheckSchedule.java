package kontiki.kvstore.server;

/**
 * Decides when to measure disk usage. An idle member with plenty of space measures it less often,
 * but does not stop, because other programs can fill the disk. Not thread-safe.
 */
final class SpaceCheckSchedule {
  private static final int IDLE_TICKS = 10;

  private long measuredIndex = -1;
  private int unmeasuredTicks;

  void tick(long appliedIndex, boolean spaceIsLow, Runnable measure) {
    if (appliedIndex != measuredIndex || spaceIsLow || ++unmeasuredTicks >= IDLE_TICKS) {
      measure.run();
      measuredIndex = appliedIndex;
      unmeasuredTicks = 0;
    }
  }
}
