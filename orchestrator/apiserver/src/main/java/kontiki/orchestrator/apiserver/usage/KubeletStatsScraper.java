package kontiki.orchestrator.apiserver.usage;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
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

  /** The default timeout of metrics-server. A busy node needs several seconds. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** How long callers wait for a node that failed last time, so that it delays them only once. */
  private static final Duration RETRY_WAIT = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(KubeletStatsScraper.class);

  private final KubeletStatsClient kubelets;
  private final Map<String, Scrape> nodes = new ConcurrentHashMap<>();

  /** Two consecutive summaries of a node. */
  record SummaryPair(ScrapedKubeletStats before, ScrapedKubeletStats now, long takenNanos) {}

  /**
   * A running or completed scrape.
   *
   * @param response empty if the scrape failed
   * @param isRetry whether the previous scrape of the node failed
   */
  private record Scrape(
      CompletableFuture<Optional<SummaryPair>> response, long startedNanos, boolean isRetry) {
    Optional<SummaryPair> await() throws InterruptedException, ExecutionException {
      if (!isRetry || response.isDone()) {
        return response.get();
      }
      long remaining = startedNanos + RETRY_WAIT.toNanos() - System.nanoTime();
      return response
          .copy()
          .completeOnTimeout(Optional.empty(), remaining, TimeUnit.NANOSECONDS)
          .get();
    }

    boolean isFresh() {
      return !response.isDone() || System.nanoTime() - startedNanos < CACHE_TTL.toNanos();
    }
  }

  KubeletStatsScraper(KubeletConnector kubelets) {
    this.kubelets = new KubeletStatsClient(kubelets, TIMEOUT);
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
        each.getValue().await().ifPresent(pair -> found.put(each.getKey(), pair));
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
        System.nanoTime(),
        last != null && cached.isEmpty());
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
    return ScrapedKubeletStats.of(kubelets.get(node, "/stats/summary?only_cpu_and_memory=true"));
  }
}
