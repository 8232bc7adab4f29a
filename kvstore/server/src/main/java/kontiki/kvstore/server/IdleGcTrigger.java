package kontiki.kvstore.server;

import java.util.function.LongSupplier;

/**
 * Returns memory to the OS. Entries stay in the log cache long enough to reach the old generation,
 * which the serial collector only collects when the heap hits its limit. So a full GC is triggered
 * once the member is idle, when its pause of about 50 ms delays no request, and under load each
 * time the heap has doubled. Must be called by one thread at regular intervals.
 */
final class IdleGcTrigger {
  /** More entries than this between two ticks count as load. */
  static final long MAX_IDLE_ENTRIES = 10;

  /** The member is idle after this many ticks without load. */
  static final int IDLE_TICKS = 25;

  /** Minimum heap growth since the last collection. */
  static final long GROWTH_BYTES = 16 << 20;

  private final LongSupplier heapBytes;
  private final Runnable collector;
  private long heapBytesAfterGc;
  private long lastAppliedIndex;
  private int idleTicks;

  /**
   * @param heapBytes supplies the committed heap size
   * @param collector runs a full GC and lets the heap shrink
   */
  IdleGcTrigger(LongSupplier heapBytes, Runnable collector) {
    this.heapBytes = heapBytes;
    this.collector = collector;
    this.heapBytesAfterGc = heapBytes.getAsLong();
  }

  /** Takes the last applied raft index. */
  void tick(long appliedIndex) {
    idleTicks = appliedIndex - lastAppliedIndex > MAX_IDLE_ENTRIES ? 0 : idleTicks + 1;
    lastAppliedIndex = appliedIndex;
    long allowed =
        idleTicks >= IDLE_TICKS ? GROWTH_BYTES : Math.max(GROWTH_BYTES, heapBytesAfterGc);
    if (heapBytes.getAsLong() - heapBytesAfterGc > allowed) {
      collector.run();
      heapBytesAfterGc = heapBytes.getAsLong();
    }
  }
}
