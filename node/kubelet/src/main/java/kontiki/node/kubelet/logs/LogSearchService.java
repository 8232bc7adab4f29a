package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import kontiki.base.limits.NamespaceBudget;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * Runs the searches and purges of the node. Searches take turns on at most half of the CPUs, and
 * one that waits for its client holds nothing that another must wait for. Thread-safe; calls block.
 */
public final class LogSearchService {
  static final int MAX_REQUESTS_PER_NAMESPACE = 8;

  /** As many again are reserved for namespaces that have no search. */
  static final int SHARED_REQUESTS = 32;

  /** Less than the API server's limit, so that the client learns why the search stopped. */
  private static final Duration TIME_LIMIT = Duration.ofMinutes(4);

  private static final Duration FOLLOW_POLL_INTERVAL = Duration.ofMillis(250);

  /** Searches of all namespaces share one limit of their own. */
  private static final Set<String> ALL_NAMESPACES = Set.of("");

  private final ContainerLogManager logs;
  private final InstantSource clock;
  private final NamespaceBudget requests =
      new NamespaceBudget(
          new NamespaceBudget.Limits(
              MAX_REQUESTS_PER_NAMESPACE * SearchMemory.BASE_BYTES,
              SHARED_REQUESTS * SearchMemory.BASE_BYTES,
              SearchMemory.BASE_BYTES,
              2 * SHARED_REQUESTS * SearchMemory.BASE_BYTES));
  private final NamespaceBudget growth =
      new NamespaceBudget(
          new NamespaceBudget.Limits(
              2 * SearchMemory.MAX_GROWTH_BYTES, Runtime.getRuntime().maxMemory() / 8));
  private final Semaphore cpus =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  public LogSearchService(ContainerLogManager logs, InstantSource clock) {
    this.logs = logs;
    this.clock = clock;
  }

  /**
   * Writes the result of a search. One that follows runs until the thread is interrupted.
   *
   * @param startResponse returns the stream to write to
   * @return false, without starting a response, if there are too many searches
   */
  public boolean search(NodeLogRequest request, Supplier<OutputStream> startResponse)
      throws IOException, InterruptedException {
    Set<String> namespaces =
        request.scope().all() ? ALL_NAMESPACES : request.scope().uids().keySet();
    if (!requests.tryCharge(namespaces, SearchMemory.BASE_BYTES)) {
      return false;
    }
    try {
      run(request, namespaces, new SearchResponse(startResponse.get(), TIME_LIMIT));
      return true;
    } finally {
      requests.release(namespaces, SearchMemory.BASE_BYTES);
    }
  }

  private void run(NodeLogRequest request, Set<String> namespaces, SearchResponse response)
      throws IOException, InterruptedException {
    try (SearchMemory memory = new SearchMemory(growth, namespaces)) {
      sendMatches(request, response, memory);
    } catch (SearchResponse.TimeLimitException tooSlow) {
      response.send(
          new LogItem.Warning(
              LogItem.Reason.Truncated,
              "",
              "the search was stopped after %d minutes; select fewer pods or a shorter time range"
                  .formatted(TIME_LIMIT.toMinutes())));
    }
    response.send(new LogItem.End());
  }

  private void sendMatches(NodeLogRequest request, SearchResponse response, SearchMemory memory)
      throws IOException, InterruptedException {
    var state = new SearchState(request.query(), memory, new SearchCpuPermit(cpus, response));
    try (LogSearch search = new LogSearch(logs.store(), request, response, state, clock)) {
      search.sendHistory();
      response.removeTimeLimit();
      search.reduceMemory();
      while (request.query().follow() && search.sendNew()) {
        Thread.sleep(FOLLOW_POLL_INTERVAL);
      }
    } catch (UncheckedIOException stopped) {
      throw stopped.getCause();
    }
  }

  /** Deletes the logs that the request selects. */
  public ContainerLogManager.Purged purge(NodeLogRequest request) throws IOException {
    return logs.purge(log -> LogSearch.selects(request, log));
  }

  /** Returns what {@link #purge} would delete now. */
  public ContainerLogManager.Purged measure(NodeLogRequest request) {
    return logs.measure(log -> LogSearch.selects(request, log));
  }
}
