package kontiki.orchestrator.component;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import kontiki.base.metrics.HealthCheckMetrics;
import kontiki.pki.transport.HttpExchange;

/**
 * The health checks of a process, served as in Kubernetes components. {@code /livez} (and {@code
 * /healthz}) fails if only a restart can help; {@code /readyz} also fails while the process cannot
 * do its work. Thread-safe.
 */
public final class Health {

  /** A single health check. It runs on the request thread and must not block. */
  public interface Check {
    /** Returns why the check fails, or empty if it passes. */
    Optional<String> problem();
  }

  /** A response of 200 or 500, with one line per check on failure or in verbose mode. */
  public record Answer(int status, String text) {}

  private final Map<String, Check> live = new ConcurrentSkipListMap<>();
  private final Map<String, Check> ready = new ConcurrentSkipListMap<>();
  private final HealthCheckMetrics results = new HealthCheckMetrics();

  /** Adds a liveness check, which fails when the process must be restarted. */
  public Health live(String name, Check check) {
    live.put(name, check);
    return this;
  }

  /** Adds a readiness check, which fails while the process is temporarily unable to work. */
  public Health ready(String name, Check check) {
    ready.put(name, check);
    return this;
  }

  /**
   * Returns the response for a health endpoint, or empty for any other path.
   *
   * @param path {@code /healthz}, {@code /livez} or {@code /readyz}
   */
  public Optional<Answer> answer(String path, boolean isVerbose) {
    return switch (path) {
      case "/healthz", "/livez" -> Optional.of(answer(path, live, Map.of(), isVerbose));
      case "/readyz" -> Optional.of(answer(path, live, ready, isVerbose));
      default -> Optional.empty();
    };
  }

  /** Serves {@code /metrics/slis}: the results of the checks that {@link #answer} has run. */
  public void respondWithMetrics(HttpExchange exchange) {
    ComponentMetrics.respond(results.page(), exchange);
  }

  private Answer answer(
      String path, Map<String, Check> first, Map<String, Check> second, boolean isVerbose) {
    StringBuilder lines = new StringBuilder("[+]ping ok\n");
    String name = path.substring(1);
    results.record("ping", name, true);
    boolean healthy = append(lines, name, first) & append(lines, name, second);
    if (!healthy) {
      return new Answer(500, lines + name + " check failed\n");
    }
    return new Answer(200, isVerbose ? lines + name + " check passed\n" : "ok");
  }

  private boolean append(StringBuilder lines, String type, Map<String, Check> checks) {
    boolean healthy = true;
    for (Map.Entry<String, Check> check : checks.entrySet()) {
      Optional<String> problem = check.getValue().problem();
      healthy &= problem.isEmpty();
      results.record(check.getKey(), type, problem.isEmpty());
      lines
          .append(problem.isEmpty() ? "[+]" : "[-]")
          .append(check.getKey())
          .append(problem.map(reason -> " failed: " + reason).orElse(" ok"))
          .append('\n');
    }
    return healthy;
  }
}
