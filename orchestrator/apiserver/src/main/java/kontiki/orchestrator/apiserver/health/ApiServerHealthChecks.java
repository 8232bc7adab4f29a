package kontiki.orchestrator.apiserver.health;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.base.metrics.HealthCheckMetrics;
import kontiki.base.metrics.MetricsRegistry;
import org.jspecify.annotations.Nullable;

/** The API server's liveness and readiness checks. Thread-safe once all checks have been added. */
public final class ApiServerHealthChecks {
  /** A check, which supplies a one-line reason if it fails and null if it passes. */
  private record Check(Set<String> endpoints, Supplier<@Nullable String> problem) {}

  private final Map<String, Check> checks = new LinkedHashMap<>();
  private final HealthCheckMetrics results = new HealthCheckMetrics();

  public ApiServerHealthChecks addReadinessCheck(String name, Supplier<@Nullable String> problem) {
    checks.put(name, new Check(Set.of("readyz"), problem));
    return this;
  }

  /**
   * Adds a readiness check that /healthz includes too. Tools such as envtest start to send requests
   * as soon as /healthz succeeds.
   */
  public ApiServerHealthChecks addStartupCheck(String name, Supplier<@Nullable String> problem) {
    checks.put(name, new Check(Set.of("readyz", "healthz"), problem));
    return this;
  }

  /** Adds a liveness check, which also counts toward readiness. */
  public ApiServerHealthChecks addLivenessCheck(String name, Supplier<@Nullable String> problem) {
    checks.put(name, new Check(Set.of("readyz", "healthz", "livez"), problem));
    return this;
  }

  /** Returns the page {@code /metrics/slis}: the results of the checks that have been run. */
  public MetricsRegistry metrics() {
    return results.page();
  }

  /** The result of running checks. */
  public record Report(boolean ok, String text) {}

  /**
   * Runs the checks.
   *
   * @param endpoint livez, healthz or readyz
   * @param only the name of a single check, or empty for all
   * @return null if there is no such check
   */
  public @Nullable Report report(
      String endpoint, String only, Set<String> excluded, boolean verbose) {
    List<String> lines = new ArrayList<>();
    boolean ok = true;
    boolean found = only.isEmpty();
    for (Map.Entry<String, Check> each : checks.entrySet()) {
      String name = each.getKey();
      boolean selected =
          only.isEmpty() ? each.getValue().endpoints().contains(endpoint) : only.equals(name);
      if (!selected) {
        continue;
      }
      found = true;
      if (excluded.contains(name)) {
        lines.add("[+]" + name + " excluded: ok");
        continue;
      }
      String problem = each.getValue().problem().get();
      ok &= problem == null;
      results.record(name, endpoint, problem == null);
      lines.add(problem == null ? "[+]" + name + " ok" : "[-]" + name + " failed: " + problem);
    }
    if (!found) {
      return null;
    }
    if (ok && !verbose) {
      return new Report(true, "ok");
    }
    lines.add(endpoint + " check " + (ok ? "passed" : "failed"));
    return new Report(ok, String.join("\n", lines) + "\n");
  }
}
