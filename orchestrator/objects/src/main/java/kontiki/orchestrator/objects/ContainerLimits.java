package kontiki.orchestrator.objects;

import java.util.Map;

/**
 * The limits of a pod's containers that Kubernetes has no field for. They are JSON in an
 * annotation.
 *
 * @param ulimits by Docker's names, such as nofile
 * @param pids the maximum number of processes and threads; less than 1 for no limit
 */
public record ContainerLimits(Map<String, Ulimit> ulimits, long pids) {
  public static final String ANNOTATION = "compose.kontiki.io/limits";

  /**
   * A container must add this capability to get a hard limit above the node's own, so that
   * admission decides about it. It may drop the capability too.
   */
  public static final String CAPABILITY = "SYS_RESOURCE";

  /** The two values of setrlimit(2). They are unsigned, so -1 is the largest and means no limit. */
  public record Ulimit(long soft, long hard) {
    public boolean exceeds(long ceiling) {
      return Long.compareUnsigned(hard, ceiling) > 0;
    }

    public Ulimit atMost(long ceiling) {
      return new Ulimit(
          Long.compareUnsigned(soft, ceiling) > 0 ? ceiling : soft,
          exceeds(ceiling) ? ceiling : hard);
    }
  }
}
