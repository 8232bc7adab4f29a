package kontiki.node.kubelet.files;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Yields the carrier thread in long file system loops. A virtual thread keeps its carrier during
 * file system calls, so a few loops over a tenant's files would otherwise stall all other pod
 * workers.
 */
public final class VirtualThreadYielder {
  private static final int CALLS_PER_YIELD = 200;

  private VirtualThreadYielder() {}

  /** Yields occasionally. Call this in each iteration of such a loop. */
  public static void maybeYield() {
    if (Thread.currentThread().isVirtual()
        && ThreadLocalRandom.current().nextInt(CALLS_PER_YIELD) == 0) {
      LockSupport.parkNanos(1);
    }
  }
}
