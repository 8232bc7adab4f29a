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
import kontiki.orchestrator.apiserver.outbound.Kubelets;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrapes resource usage from kubelets on demand and in parallel. Concurrent callers share one
 * scrape per node. Thread-safe.
 */
final class NodeReadings {
  /** How long a result or a failure is cached. Shorter than the HPA sync period. */
  static final Duration KEPT = Duration.ofSeconds(8);

  /** An older summary is too stale to use as a baseline, so a new one is fetched first. */
  static final Duration WINDOW_MAX = Duration.ofMinutes(1);

  /** The delay between the first two scrapes of a node. */
  static final Duration FIRST_WINDOW = Duration.ofSeconds(1);

  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final int ASKED_AT_ONCE = 64;
  private static final int ANSWER_MAX_BYTES = 8 << 20;
  private static final JsonLimits LIMITS = new JsonLimits(32, ANSWER_MAX_BYTES, 1_000_000);
  private static final Logger LOG = LoggerFactory.getLogger(NodeReadings.class);

  private final Kubelets kubelets;
  private final Semaphore turns = new Semaphore(ASKED_AT_ONCE);
  private final Map<String, Asked> nodes = new ConcurrentHashMap<>();

  /** Two consecutive summaries of a node. */
  record Pair(Reading before, Reading now, long takenNanos) {}

  /**
   * A running or completed scrape.
   *
   * @param answer empty if the scrape failed
   */
  private record Asked(CompletableFuture<Optional<Pair>> answer, long sinceNanos) {
    boolean counts() {
      return !answer.isDone() || System.nanoTime() - sinceNanos < KEPT.toNanos();
    }
  }

  NodeReadings(Kubelets kubelets) {
    this.kubelets = kubelets;
  }

  /** Returns the summaries of the given nodes, omitting those that do not respond in time. */
  Map<String, Pair> of(Collection<String> names) throws InterruptedException {
    Map<String, Asked> asked = new HashMap<>();
    for (String name : names) {
      asked.put(
          name,
          nodes.compute(
              name, (node, known) -> known != null && known.counts() ? known : ask(node, known)));
    }
    Map<String, Pair> found = new HashMap<>();
    for (Map.Entry<String, Asked> each : asked.entrySet()) {
      try {
        each.getValue().answer().get().ifPresent(pair -> found.put(each.getKey(), pair));
      } catch (ExecutionException e) {
        throw new IllegalStateException("failed to scrape a node", e.getCause());
      }
    }
    return found;
  }

  /** Evicts all other nodes from the cache. */
  void keep(Set<String> names) {
    nodes.keySet().retainAll(names);
  }

  private Asked ask(String node, @Nullable Asked last) {
    Optional<Pair> known =
        last == null || last.answer().isCompletedExceptionally()
            ? Optional.empty()
            : last.answer().join();
    return new Asked(
        CompletableFuture.supplyAsync(
            () -> read(node, known), task -> Thread.ofVirtual().name("usage-" + node).start(task)),
        System.nanoTime());
  }

  private Optional<Pair> read(String node, Optional<Pair> known) {
    try {
      Optional<Reading> last =
          known
              .filter(pair -> System.nanoTime() - pair.takenNanos() < WINDOW_MAX.toNanos())
              .map(Pair::now);
      Reading before;
      if (last.isPresent()) {
        before = last.get();
      } else {
        before = get(node);
        Thread.sleep(FIRST_WINDOW);
      }
      return Optional.of(new Pair(before, get(node), System.nanoTime()));
    } catch (IOException | StatusException | TreeSyntaxException e) {
      LOG.info("failed to scrape resource usage node={} cause={}", node, e.toString());
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private Reading get(String node) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(kubelets.address(node, "/stats/summary?only_cpu_and_memory=true"))
            .header("accept", "application/json")
            .build();
    turns.acquire();
    try {
      HttpResponse<byte[]> answer = send(request);
      if (answer.statusCode() != 200) {
        throw new IOException("the kubelet returned status " + answer.statusCode());
      }
      JsonObject summary = Json.parseObject(answer.body(), LIMITS);
      return Reading.of(summary);
    } finally {
      turns.release();
    }
  }

  private HttpResponse<byte[]> send(HttpRequest request) throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> answer =
        kubelets
            .client()
            .sendAsync(
                request,
                HttpResponse.BodyHandlers.limiting(
                    HttpResponse.BodyHandlers.ofByteArray(), ANSWER_MAX_BYTES));
    try {
      return answer.get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new IOException("no response within " + PATIENCE.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failed ? failed : new IOException(e.getCause());
    } finally {
      // Aborts the request. Has no effect if the response has arrived.
      answer.cancel(true);
    }
  }
}
