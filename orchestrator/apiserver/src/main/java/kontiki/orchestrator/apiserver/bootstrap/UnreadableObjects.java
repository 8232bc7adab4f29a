package kontiki.orchestrator.apiserver.bootstrap;

import kontiki.orchestrator.apiserver.storage.UndecodableValueException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the server start, and maintain its other objects, while one of them cannot be read. */
public final class UnreadableObjects {
  private static final Logger LOG = LoggerFactory.getLogger(UnreadableObjects.class);

  private UnreadableObjects() {}

  /** Work that may need an unreadable object. */
  @FunctionalInterface
  public interface Task<E extends Exception> {
    void run() throws E;
  }

  /** Runs a task, which is abandoned with a warning if it needs an unreadable object. */
  public static <E extends Exception> void skipIfNeededBy(Task<E> task) throws E {
    try {
      task.run();
    } catch (UndecodableValueException e) {
      LOG.warn(
          "skipped a task that needs an unreadable object key={} cause={}",
          e.key(),
          e.getMessage());
    }
  }
}
