package kontiki.node.kubelet.plan;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The probe results of a pod, by container ID.
 *
 * @param starting containers whose startup probe has not succeeded yet
 * @param unready containers whose readiness probe is failing
 * @param failed containers whose startup or liveness probe reached its failure threshold, with the
 *     probe's name
 */
public record ProbeResults(Set<String> starting, Set<String> unready, Map<String, String> failed) {
  public static final ProbeResults HEALTHY = new ProbeResults(Set.of(), Set.of(), Map.of());

  public ProbeResults {
    starting = Set.copyOf(starting);
    unready = Set.copyOf(unready);
    failed = Map.copyOf(failed);
  }

  /** Returns a copy in which these containers also count as not started. */
  public ProbeResults withStarting(Set<String> ids) {
    Set<String> all = new HashSet<>(starting);
    all.addAll(ids);
    return new ProbeResults(all, unready, failed);
  }

  public boolean started(String containerId) {
    return !starting.contains(containerId);
  }

  public boolean ready(String containerId) {
    return started(containerId) && !unready.contains(containerId);
  }
}
