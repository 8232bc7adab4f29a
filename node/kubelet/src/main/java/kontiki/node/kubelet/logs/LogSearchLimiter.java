package kontiki.node.kubelet.logs;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** Limits concurrent work in total and for each namespace. Thread-safe; never blocks. */
final class LogSearchLimiter {
  private final int maxTotal;
  private final int maxPerNamespace;
  private final Map<String, Integer> counts = new HashMap<>();
  private int total;

  LogSearchLimiter(int maxTotal, int maxPerNamespace) {
    this.maxTotal = maxTotal;
    this.maxPerNamespace = maxPerNamespace;
  }

  /** Counts a search against each of its namespaces, unless one of the limits has been reached. */
  synchronized boolean tryAcquire(Collection<String> namespaces) {
    if (total >= maxTotal
        || namespaces.stream().anyMatch(name -> counts.getOrDefault(name, 0) >= maxPerNamespace)) {
      return false;
    }
    total++;
    namespaces.forEach(name -> counts.merge(name, 1, Integer::sum));
    return true;
  }

  synchronized void release(Collection<String> namespaces) {
    total--;
    namespaces.forEach(name -> counts.computeIfPresent(name, (_, n) -> n == 1 ? null : n - 1));
  }
}
