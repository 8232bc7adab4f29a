package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Serializes driver calls per volume, as the CSI specification requires. Waiting threads can be
 * interrupted. Thread-safe.
 */
final class VolumeOperationLock {
  private final Map<String, Entry> locks = new HashMap<>();

  private static final class Entry {
    private final ReentrantLock lock = new ReentrantLock(true);
    private int users;
  }

  /** An operation that runs while the lock is held. */
  interface Action {
    void run() throws IOException;
  }

  void runLocked(String volume, Action action) throws IOException {
    Entry entry;
    synchronized (locks) {
      entry = locks.computeIfAbsent(volume, _ -> new Entry());
      entry.users++;
    }
    try {
      entry.lock.lockInterruptibly();
      try {
        action.run();
      } finally {
        entry.lock.unlock();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "interrupted while waiting for another operation on " + volume);
    } finally {
      synchronized (locks) {
        entry.users--;
        if (entry.users == 0) {
          locks.remove(volume);
        }
      }
    }
  }
}
