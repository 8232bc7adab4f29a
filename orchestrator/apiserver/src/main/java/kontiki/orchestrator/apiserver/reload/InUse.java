package kontiki.orchestrator.apiserver.reload;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Holds a closeable resource that can be replaced at any time. The old resource is closed after one
 * minute, so that in-flight requests can finish. Thread-safe.
 */
public final class InUse<T extends InUse.Part> implements AutoCloseable {
  private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES);

  private volatile T part;

  public InUse(T first) {
    this.part = first;
  }

  /** A resource that holds connections or threads. */
  public interface Part extends AutoCloseable {
    @Override
    void close();
  }

  public T get() {
    return part;
  }

  /** Must not be called concurrently. */
  public void replace(T next) {
    T before = part;
    part = next;
    LATER.execute(before::close);
  }

  @Override
  public void close() {
    part.close();
  }
}
