package kontiki.base.limits;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Admits bytes that a component is about to hold for a namespace, or refuses them. {@link
 * FairShare} is for bytes that it may drop later instead. Thread-safe.
 */
public final class NamespaceBudget {
  /**
   * The limits, in bytes.
   *
   * @param shared what all namespaces may hold, unless they use their reserve
   * @param reserved what a namespace may hold although others have used up {@code shared}
   * @param total what all namespaces may hold, including their reserves
   */
  public record Limits(long perNamespace, long shared, long reserved, long total) {
    /** Creates limits without a reserve. */
    public Limits(long perNamespace, long total) {
      this(perNamespace, total, 0, total);
    }
  }

  private static final double EXTENSION_FACTOR = 1.25;

  private final Limits limits;
  private final Map<String, Long> byNamespace = new HashMap<>();
  private long used;

  public NamespaceBudget(Limits limits) {
    this.limits = limits;
  }

  /** Charges the bytes to each of the namespaces and once to the total, if they fit. */
  public synchronized boolean tryCharge(Collection<String> namespaces, long bytes) {
    return tryCharge(namespaces, bytes, 1);
  }

  /**
   * Adds to an earlier charge, and may exceed the limits by a quarter. Something that is already
   * held can thus still change a little when the budget is used up.
   */
  public synchronized boolean tryExtend(Collection<String> namespaces, long bytes) {
    return tryCharge(namespaces, bytes, EXTENSION_FACTOR);
  }

  /** Charges the bytes as soon as they fit. They must not exceed a limit on their own. */
  public synchronized void charge(Collection<String> namespaces, long bytes)
      throws InterruptedException {
    while (!tryCharge(namespaces, bytes)) {
      wait();
    }
  }

  /** Returns bytes that were charged to these namespaces. */
  public synchronized void release(Collection<String> namespaces, long bytes) {
    add(namespaces, -bytes);
    notifyAll();
  }

  private boolean tryCharge(Collection<String> namespaces, long bytes, double factor) {
    long most = 0;
    for (String namespace : namespaces) {
      most = Math.max(most, byNamespace.getOrDefault(namespace, 0L));
    }
    long limit = most + bytes <= limits.reserved() ? limits.total() : limits.shared();
    if (most + bytes > limits.perNamespace() * factor || used + bytes > limit * factor) {
      return false;
    }
    add(namespaces, bytes);
    return true;
  }

  private void add(Collection<String> namespaces, long bytes) {
    used += bytes;
    for (String namespace : namespaces) {
      byNamespace.merge(namespace, bytes, Long::sum);
      byNamespace.remove(namespace, 0L);
    }
  }
}
