package kontiki.node.kubelet.logs;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import kontiki.orchestrator.logs.LogItem;
import kontiki.orchestrator.logs.NodeLogRequest;

/**
 * Runs the searches and purges of the node. Only a few searches scan old lines at the same time,
 * and they take turns on at most half of the CPUs. Thread-safe; calls block.
 */
public final class LogSearchService {
  static final int MAX_REQUESTS_PER_NAMESPACE = 8;
  private static final int MAX_REQUESTS = 32;
  private static final int MAX_SCANS_PER_NAMESPACE = 2;
  private static final int MAX_SCANS = 4;

  /** Less than the API server's limit, so that the client learns why the search stopped. */
  private static final Duration TIME_LIMIT = Duration.ofMinutes(4);

  private static final Duration QUEUE_POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration FOLLOW_POLL_INTERVAL = Duration.ofMillis(250);

  /** Searches of all namespaces share one limit of their own. */
  private static final Set<String> ALL_NAMESPACES = Set.of("");

  private final ContainerLogManager logs;
  private final InstantSource clock;
  private final LogSearchLimiter requests =
      new LogSearchLimiter(MAX_REQUESTS, MAX_REQUESTS_PER_NAMESPACE);
  private final LogSearchLimiter scans = new LogSearchLimiter(MAX_SCANS, MAX_SCANS_PER_NAMESPACE);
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
    if (!requests.tryAcquire(namespaces)) {
      return false;
    }
    try {
      run(request, namespaces, new SearchResponse(startResponse.get(), TIME_LIMIT));
      return true;
    } finally {
      requests.release(namespaces);
    }
  }

  private void run(NodeLogRequest request, Set<String> namespaces, SearchResponse response)
      throws IOException, InterruptedException {
    try (LogSearch search = new LogSearch(logs.store(), request, response, cpus, clock)) {
      while (!scans.tryAcquire(namespaces)) {
        Thread.sleep(QUEUE_POLL_INTERVAL);
        response.checkpoint(Instant.EPOCH);
      }
      try {
        search.sendHistory();
      } finally {
        scans.release(namespaces);
      }
      response.removeTimeLimit();
      search.reduceMemory();
      while (request.query().follow() && search.sendNew()) {
        Thread.sleep(FOLLOW_POLL_INTERVAL);
      }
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

  /** Deletes the logs that the request selects. */
  public ContainerLogManager.Purged purge(NodeLogRequest request) throws IOException {
    return logs.purge(log -> LogSearch.selects(request, log));
  }
}
