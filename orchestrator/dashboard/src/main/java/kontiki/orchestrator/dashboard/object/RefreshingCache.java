package kontiki.orchestrator.dashboard.object;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps results that take long to compute on a large cluster. A result is reloaded in the
 * background when it is asked for, and is served until the next one is ready. The longer a load
 * takes, the longer its result is kept. A failure is kept for a short time. Thread-safe.
 */
public final class RefreshingCache<K, V> {
  /** A result is kept this many times as long as its load took. */
  private static final int LIFETIME_FACTOR = 3;

  /** How long a caller waits for a load, if it can do without the result. */
  private static final Duration SHORT_WAIT = Duration.ofMillis(500);

  private static final Duration FAILURE_LIFETIME = Duration.ofSeconds(1);

  /** A result that expired this long before it was asked for is not served. */
  private static final Duration MAX_STALENESS = Duration.ofMinutes(1);

  private final InstantSource clock;
  private final Duration minLifetime;
  private final int maxEntries;

  private final Map<K, Load<V>> loads = new LinkedHashMap<>(16, 0.75f, true);

  /** A load, and the result to serve while it runs. */
  private record Load<V>(Future<Result<V>> future, Instant started, @Nullable V previous) {}

  private record Result<V>(
      @Nullable V value, @Nullable RuntimeException failure, Instant expires) {}

  /** Computes a value, or throws a RuntimeException that the callers get. */
  @FunctionalInterface
  public interface Loader<V> {
    V load() throws InterruptedException;
  }

  public RefreshingCache(InstantSource clock, Duration minLifetime, int maxEntries) {
    this.clock = clock;
    this.minLifetime = minLifetime;
    this.maxEntries = maxEntries;
  }

  /** Returns the newest result, and waits for it if there is none yet. */
  public V get(K key, Loader<V> loader) {
    Load<V> load = load(key, loader);
    Duration wait = load.previous() == null ? Duration.ofDays(1) : remainingWait(load);
    return await(load, wait).orElseThrow();
  }

  /** Like {@link #get}, but returns empty if the first load takes long. */
  public Optional<V> getIfReady(K key, Loader<V> loader) {
    Load<V> load = load(key, loader);
    return await(load, remainingWait(load));
  }

  /** Starts a load if one is due, so that the loads of several keys can run at the same time. */
  public void prefetch(K key, Loader<V> loader) {
    load(key, loader);
  }

  private Duration remainingWait(Load<V> load) {
    return Duration.between(clock.instant(), load.started().plus(SHORT_WAIT));
  }

  private Optional<V> await(Load<V> load, Duration wait) {
    try {
      Result<V> result = load.future().get(wait.toMillis(), TimeUnit.MILLISECONDS);
      if (result.failure() != null) {
        throw result.failure();
      }
      return Optional.ofNullable(result.value());
    } catch (TimeoutException e) {
      return Optional.ofNullable(load.previous());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw canceled();
    } catch (CancellationException e) {
      throw canceled();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof InterruptedException
          ? canceled()
          : new IllegalStateException(e.getCause());
    }
  }

  private static ApiException canceled() {
    return new ApiException(503, "Canceled", "the request was canceled: try again");
  }

  private synchronized Load<V> load(K key, Loader<V> loader) {
    Instant now = clock.instant();
    Load<V> last = loads.get(key);
    V previous = null;
    if (last != null && !last.future().isDone()) {
      return last;
    }
    if (last != null && last.future().state() == Future.State.SUCCESS) {
      Result<V> result = last.future().resultNow();
      if (now.isBefore(result.expires())) {
        return last;
      }
      previous = now.isBefore(result.expires().plus(MAX_STALENESS)) ? result.value() : null;
    }
    FutureTask<Result<V>> task = new FutureTask<>(() -> run(loader, now));
    Thread.startVirtualThread(task);
    Load<V> next = new Load<>(task, now, previous);
    loads.put(key, next);
    if (loads.size() > maxEntries) {
      Iterator<Load<V>> oldest = loads.values().iterator();
      oldest.next().future().cancel(true);
      oldest.remove();
    }
    return next;
  }

  private Result<V> run(Loader<V> loader, Instant started) throws InterruptedException {
    try {
      V value = loader.load();
      Instant now = clock.instant();
      Duration lifetime = Duration.between(started, now).multipliedBy(LIFETIME_FACTOR);
      return new Result<>(value, null, now.plus(Collections.max(List.of(minLifetime, lifetime))));
    } catch (RuntimeException e) {
      return new Result<>(null, e, clock.instant().plus(FAILURE_LIFETIME));
    }
  }
}
