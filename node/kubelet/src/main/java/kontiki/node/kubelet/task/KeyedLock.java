package kontiki.node.kubelet.task;

import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** One fair lock for each key, which exists only while it is in use. Thread-safe. */
public final class KeyedLock {
  private final Map<String, Entry> locks = new HashMap<>();

  private static final class Entry {
    private final ReentrantLock lock = new ReentrantLock(true);
    private int users;
  }

  /** A lock that the current thread holds until it closes this. */
  public interface Held extends AutoCloseable {
    @Override
    void close();
  }

  public Held lock(String key) throws InterruptedIOException {
    Entry entry = addUser(key);
    try {
      entry.lock.lockInterruptibly();
    } catch (InterruptedException interrupted) {
      removeUser(key);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for another operation on " + key);
    }
    return () -> {
      entry.lock.unlock();
      removeUser(key);
    };
  }

  private synchronized Entry addUser(String key) {
    Entry entry = locks.computeIfAbsent(key, _ -> new Entry());
    entry.users++;
    return entry;
  }

  private synchronized void removeUser(String key) {
    locks.computeIfPresent(key, (_, entry) -> --entry.users == 0 ? null : entry);
  }
}
