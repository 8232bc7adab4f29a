package kontiki.orchestrator.apiserver.health;

/**
 * The time that a request waited for admission webhooks and in flow control queues. As in
 * Kubernetes, it does not count toward the latency SLI. Confined to the request's thread.
 */
public final class ExcludedLatency {
  /** Bound by the handler chain while it serves a request. */
  public static final ScopedValue<ExcludedLatency> CURRENT = ScopedValue.newInstance();

  private long nanos;

  /** Adds the time since {@code startNanos} to the current request, if there is one. */
  public static void addSince(long startNanos) {
    if (CURRENT.isBound()) {
      CURRENT.get().nanos += System.nanoTime() - startNanos;
    }
  }

  public long nanos() {
    return nanos;
  }
}
