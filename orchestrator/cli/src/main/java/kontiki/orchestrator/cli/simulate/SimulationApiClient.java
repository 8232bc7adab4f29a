package kontiki.orchestrator.cli.simulate;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;

/** Sends and times single-object requests with bounded concurrency. Thread-safe. */
public final class SimulationApiClient {
  /** The operation of the cleanup requests, most of which delete a whole collection. */
  public static final String CLEANUP = "remove";

  static final int MAX_CONCURRENCY = 64;

  private static final long MAX_MICROS = Duration.ofMinutes(10).toNanos() / 1000;
  private static final int DIGITS = 3;
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);

  private final ApiClient client;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENCY);
  private final SortedMap<String, AtomicHistogram> micros;
  private final Map<String, LongAdder> failures;

  public SimulationApiClient(ApiClient client) {
    this(client, new ConcurrentSkipListMap<>(), new ConcurrentSkipListMap<>());
  }

  private SimulationApiClient(
      ApiClient client,
      SortedMap<String, AtomicHistogram> micros,
      Map<String, LongAdder> failures) {
    this.client = client;
    this.micros = micros;
    this.failures = failures;
  }

  /** Returns a client with the same statistics, whose requests do not queue behind these. */
  SimulationApiClient withOwnQueue() {
    return new SimulationApiClient(client, micros, failures);
  }

  /**
   * Sends a request and parses the response.
   *
   * @param operation the request's label in the latency table
   * @throws ApiException if the server rejects the request or is unreachable
   */
  public JsonObject send(String operation, String method, String path, JsonObject body) {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    ApiRequest request =
        ApiRequest.of(method, path, type, Json.write(body)).withTimeout(REQUEST_TIMEOUT);
    permits.acquireUninterruptibly();
    try {
      long start = System.nanoTime();
      byte[] response = client.send(request);
      long took = (System.nanoTime() - start) / 1000;
      micros
          .computeIfAbsent(operation, _ -> new AtomicHistogram(MAX_MICROS, DIGITS))
          .recordValue(Math.clamp(took, 0, MAX_MICROS));
      return Json.parseObject(response, JsonLimits.TRUSTED);
    } finally {
      permits.release();
    }
  }

  /** Like {@link #send}, but counts a failure and returns empty instead of throwing. */
  public Optional<JsonObject> trySend(
      String operation, String method, String path, JsonObject body) {
    try {
      return Optional.of(send(operation, method, path, body));
    } catch (ApiException e) {
      failures.computeIfAbsent(operation + ": " + e.reason(), _ -> new LongAdder()).increment();
      return Optional.empty();
    }
  }

  /** Returns the latencies in microseconds, by operation. */
  public SortedMap<String, AtomicHistogram> latencies() {
    return micros;
  }

  /** Returns the number of failed requests, by operation and reason. */
  public Map<String, LongAdder> failures() {
    return failures;
  }

  /** Returns the 99th percentile of all requests except those of the cleanup. */
  public double singleObjectP99Millis() {
    Histogram all = new Histogram(MAX_MICROS, DIGITS);
    micros.forEach((operation, latencies) -> {
      if (!operation.equals(CLEANUP)) {
        all.add(latencies);
      }
    });
    return all.getValueAtPercentile(99) / 1e3;
  }

  /** Returns the number of failed requests, except those of the cleanup. */
  public long singleObjectFailures() {
    return failures.entrySet().stream()
        .filter(failure -> !failure.getKey().startsWith(CLEANUP + ":"))
        .mapToLong(failure -> failure.getValue().sum())
        .sum();
  }

  /**
   * Runs a task in parallel for each index below the count.
   *
   * @throws ApiException the first failure; tasks that have not started by then are skipped
   */
  public static void forEachParallel(int count, IntConsumer task) throws InterruptedException {
    AtomicReference<ApiException> failed = new AtomicReference<>();
    Semaphore workers = new Semaphore(MAX_CONCURRENCY);
    for (int i = 0; i < count && failed.get() == null; i++) {
      int number = i;
      workers.acquire();
      var _ =
          Thread.ofVirtual()
              .start(() -> {
                try {
                  task.accept(number);
                } catch (ApiException e) {
                  failed.compareAndSet(null, e);
                } finally {
                  workers.release();
                }
              });
    }
    workers.acquire(MAX_CONCURRENCY);
    ApiException first = failed.get();
    if (first != null) {
      throw first;
    }
  }
}
