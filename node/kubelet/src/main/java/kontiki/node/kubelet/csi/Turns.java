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
final class Turns {
  private final Map<String, Turn> all = new HashMap<>();

  private static final class Turn {
    private final ReentrantLock lock = new ReentrantLock(true);
    private int users;
  }

  /** An operation that runs while the lock is held. */
  interface Action {
    void run() throws IOException;
  }

  void take(String volume, Action action) throws IOException {
    Turn turn;
    synchronized (all) {
      turn = all.computeIfAbsent(volume, _ -> new Turn());
      turn.users++;
    }
    try {
      turn.lock.lockInterruptibly();
      try {
        action.run();
      } finally {
        turn.lock.unlock();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(
          "interrupted while waiting for another operation on " + volume);
    } finally {
      synchronized (all) {
        turn.users--;
        if (turn.users == 0) {
          all.remove(volume);
        }
      }
    }
  }
}
