package kontiki.bench.api;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.Poller;
import kontiki.bench.ProgressReporter;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.client.ApiTransport;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.orchestrator.client.ResourceHandler;
import org.HdrHistogram.Histogram;

/**
 * Writes increasing numbers to one object that many informers watch. Closing it deletes the
 * object's namespace. Not thread-safe.
 */
final class InformerOutageBenchRun implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** A write that takes longer than this counts as a sign that the server is down. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofMillis(50);
  private static final int DIGITS = 3;
  private static final String NUMBER = "number";

  private final ProgressReporter progress;
  private final BenchmarkedApiServer server;
  private final ApiClient writer;
  private final List<ApiClient> clients = new ArrayList<>();
  private final List<Informer<ConfigMap>> informers = new ArrayList<>();
  private final List<EventGapTracker> trackers = new ArrayList<>();
  private long number;

  /** Tracks one informer's events. Updated on its thread and read on the benchmark's. */
  private static final class EventGapTracker {
    private long last;
    private long lastEventNanos;
    private long maxGapNanos;

    synchronized void onEvent(ConfigMap object) {
      long now = System.nanoTime();
      maxGapNanos = lastEventNanos == 0 ? 0 : Math.max(maxGapNanos, now - lastEventNanos);
      lastEventNanos = now;
      last = Long.parseLong(object.getData().get(NUMBER));
    }

    synchronized long last() {
      return last;
    }

    synchronized long maxGapMillis() {
      return TimeUnit.NANOSECONDS.toMillis(maxGapNanos);
    }
  }

  /** Creates the namespace and the object. */
  InformerOutageBenchRun(KubeConfig config, int connections, ProgressReporter progress)
      throws IOException, InterruptedException {
    this.progress = progress;
    this.server = new BenchmarkedApiServer("the server", config, 1);
    server.prepare();
    this.writer = ApiClient.unlimited(config, "kontiki-bench");
    for (int i = 0; i < connections; i++) {
      clients.add(ApiClient.unlimited(config, "kontiki-bench"));
    }
    if (!write("POST", "")) {
      throw new IOException(
          "cannot create the benchmark's ConfigMap on " + config.connection().server());
    }
  }

  /** Starts the informers and waits for them to sync. */
  void startInformers(int watchers) throws InterruptedException {
    progress.begin("starting informers");
    for (int i = 0; i < watchers; i++) {
      EventGapTracker tracker = new EventGapTracker();
      trackers.add(tracker);
      informers.add(
          Informer.of(
                  clients
                      .get(i % clients.size())
                      .resource(ConfigMap.class)
                      .inNamespace(server.namespace()))
              .handler(
                  ResourceHandler.each(object -> {
                    if (object.getMetadata().getName().equals(NUMBER)) {
                      tracker.onEvent(object);
                    }
                  }))
              .start());
    }
    for (Informer<ConfigMap> informer : informers) {
      if (!informer.awaitSync(TIMEOUT)) {
        throw new IllegalStateException(
            "not all %d informers synced within %d s: see the server's log"
                .formatted(watchers, TIMEOUT.toSeconds()));
      }
    }
  }

  /**
   * Writes the object repeatedly for the given time, ignoring failures, and then until a write
   * succeeds.
   *
   * @return the longest time without a successful write, in seconds
   */
  double write(int rate, int seconds) throws InterruptedException {
    progress.begin("writes");
    long start = System.nanoTime();
    long end = start + TimeUnit.SECONDS.toNanos(seconds);
    long succeeded = start;
    long maxGapNanos = 0;
    boolean ok = true;
    for (long attempt = 0; System.nanoTime() < end || !ok; attempt++) {
      if (progress.isInterrupted() || System.nanoTime() > end + TIMEOUT.toNanos()) {
        throw new InterruptedException();
      }
      long due = start + TimeUnit.SECONDS.toNanos(attempt) / rate;
      TimeUnit.NANOSECONDS.sleep(Math.max(0, due - System.nanoTime()));
      ok = write("PUT", "/" + NUMBER);
      if (ok) {
        long now = System.nanoTime();
        maxGapNanos = Math.max(maxGapNanos, now - succeeded);
        succeeded = now;
      }
      progress.show(attempt, (System.nanoTime() - start) / 1e9);
    }
    return maxGapNanos / 1e9;
  }

  private boolean write(String method, String name) {
    number++;
    JsonObject object = ResourceDiscovery.CONFIG_MAPS.newObject(NUMBER);
    object.put("data", JsonObject.of(NUMBER, Long.toString(number)));
    String path = ResourceDiscovery.CONFIG_MAPS.path(server.namespace()) + name;
    ApiRequest request =
        ApiRequest.of(method, path, "application/json", Json.write(object))
            .withTimeout(WRITE_TIMEOUT);
    try (ApiTransport.Answer response = writer.raw(request)) {
      return response.status() < 300;
    } catch (ApiException e) {
      return false;
    }
  }

  /** Waits for the informers to see the last write, and returns how many did not. */
  long awaitLastWrite() throws InterruptedException {
    progress.begin("waiting for the last write");
    new Poller(TIMEOUT, TICK).await(() -> countStale() == 0 || progress.isInterrupted());
    return countStale();
  }

  private long countStale() {
    return trackers.stream().filter(tracker -> tracker.last() < number).count();
  }

  /** Returns each informer's longest gap between events, in milliseconds. */
  Histogram maxGaps() {
    Histogram gaps = new Histogram(DIGITS);
    trackers.forEach(tracker -> gaps.recordValue(tracker.maxGapMillis()));
    return gaps;
  }

  @Override
  public void close() {
    progress.begin("stopping informers");
    informers.forEach(Informer::close);
    clients.forEach(ApiClient::close);
    writer.close();
    try (server) {
      server.deleteNamespace();
    } catch (IOException failure) {
      throw new IllegalStateException(
          "cannot delete namespace " + server.namespace() + ": " + failure.getMessage(), failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
