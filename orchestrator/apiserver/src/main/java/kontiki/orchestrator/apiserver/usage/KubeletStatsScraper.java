package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.apiserver.outbound.KubeletConnector;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrapes resource usage from kubelets on demand and in parallel. Concurrent callers share one
 * scrape per node. Thread-safe.
 */
final class KubeletStatsScraper {
  /** How long a result or a failure is cached. Shorter than the HPA sync period. */
  static final Duration CACHE_TTL = Duration.ofSeconds(8);

  /** An older summary is too stale to use as a baseline, so a new one is fetched first. */
  static final Duration WINDOW_MAX = Duration.ofMinutes(1);

  /** The delay between the first two scrapes of a node. */
  static final Duration FIRST_WINDOW = Duration.ofSeconds(1);

  private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_CONCURRENT_SCRAPES = 64;
  private static final int MAX_RESPONSE_BYTES = 8 << 20;
  private static final JsonLimits LIMITS = new JsonLimits(32, MAX_RESPONSE_BYTES, 1_000_000);
  private static final Logger LOG = LoggerFactory.getLogger(KubeletStatsScraper.class);

  private final KubeletConnector kubelets;
  private final Semaphore permits = new Semaphore(MAX_CONCURRENT_SCRAPES);
  private final Map<String, Scrape> nodes = new ConcurrentHashMap<>();

  /** Two consecutive summaries of a node. */
  record SummaryPair(ScrapedKubeletStats before, ScrapedKubeletStats now, long takenNanos) {}

  /**
   * A running or completed scrape.
   *
   * @param response empty if the scrape failed
   */
  private record Scrape(CompletableFuture<Optional<SummaryPair>> response, long startedNanos) {
    boolean isFresh() {
      return !response.isDone() || System.nanoTime() - startedNanos < CACHE_TTL.toNanos();
    }
  }

  KubeletStatsScraper(KubeletConnector kubelets) {
    this.kubelets = kubelets;
  }

  /** Returns the summaries of the given nodes, omitting those that do not respond in time. */
  Map<String, SummaryPair> scrape(Collection<String> names) throws InterruptedException {
    Map<String, Scrape> scrapes = new HashMap<>();
    for (String name : names) {
      scrapes.put(
          name,
          nodes.compute(
              name,
              (node, cached) ->
                  cached != null && cached.isFresh() ? cached : startScrape(node, cached)));
    }
    Map<String, SummaryPair> found = new HashMap<>();
    for (Map.Entry<String, Scrape> each : scrapes.entrySet()) {
      try {
        each.getValue().response().get().ifPresent(pair -> found.put(each.getKey(), pair));
      } catch (ExecutionException e) {
        throw new IllegalStateException("failed to scrape a node", e.getCause());
      }
    }
    return found;
  }

  /** Evicts all other nodes from the cache. */
  void retainNodes(Set<String> names) {
    nodes.keySet().retainAll(names);
  }

  private Scrape startScrape(String node, @Nullable Scrape last) {
    Optional<SummaryPair> cached =
        last == null || last.response().isCompletedExceptionally()
            ? Optional.empty()
            : last.response().join();
    return new Scrape(
        CompletableFuture.supplyAsync(
            () -> read(node, cached), task -> Thread.ofVirtual().name("usage-" + node).start(task)),
        System.nanoTime());
  }

  private Optional<SummaryPair> read(String node, Optional<SummaryPair> cached) {
    try {
      Optional<ScrapedKubeletStats> last =
          cached
              .filter(pair -> System.nanoTime() - pair.takenNanos() < WINDOW_MAX.toNanos())
              .map(SummaryPair::now);
      ScrapedKubeletStats before;
      if (last.isPresent()) {
        before = last.get();
      } else {
        before = get(node);
        Thread.sleep(FIRST_WINDOW);
      }
      return Optional.of(new SummaryPair(before, get(node), System.nanoTime()));
    } catch (IOException | StatusException | TreeSyntaxException e) {
      LOG.info("failed to scrape resource usage node={} cause={}", node, e.toString());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private ScrapedKubeletStats get(String node) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(kubelets.address(node, "/stats/summary?only_cpu_and_memory=true"))
            .header("accept", "application/json")
            .build();
    permits.acquire();
    try {
      HttpResponse<byte[]> response = send(request);
      if (response.statusCode() != 200) {
        throw new IOException("the kubelet returned status " + response.statusCode());
      }
      JsonObject summary = Json.parseObject(response.body(), LIMITS);
      return ScrapedKubeletStats.of(summary);
    } finally {
      permits.release();
    }
  }

  private HttpResponse<byte[]> send(HttpRequest request) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> response =
        kubelets
            .client()
            .sendAsync(
                request,
                HttpResponse.BodyHandlers.limiting(
                    HttpResponse.BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
    try {
      return response.get(SCRAPE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no response within " + SCRAPE_TIMEOUT.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failed ? failed : new IOException(e.getCause());
    } finally {
      // Aborts the request. Has no effect if the response has arrived.
      response.cancel(true);
    }
  }
}
