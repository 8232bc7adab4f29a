package kontiki.orchestrator.apiserver.reload;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Holds a closeable resource that can be replaced at any time. The old resource is closed after one
 * minute, so that in-flight requests can finish. Thread-safe.
 */
public final class ReloadableReference<T extends ReloadableReference.Resource>
    implements AutoCloseable {
  private static final Executor DELAYED_CLOSER =
      CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private volatile T current;

  public ReloadableReference(T initial) {
    this.current = initial;
  }

  /** A resource that holds connections or threads. */
  public interface Resource extends AutoCloseable {
    @Override
    void close();
  }

  public T get() {
    return current;
  }

  /** Must not be called concurrently. */
  public void replace(T next) {
    T previous = current;
    current = next;
    DELAYED_CLOSER.execute(previous::close);
  }

  @Override
  public void close() {
    current.close();
  }
}
