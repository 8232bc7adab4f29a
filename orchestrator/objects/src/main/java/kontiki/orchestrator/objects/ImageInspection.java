package kontiki.orchestrator.objects;

import java.util.List;
import java.util.Map;

/**
 * How {@code kontiki compose} asks a kubelet what an image declares, which the Kubernetes API does
 * not show (docs/decisions/0102-compose-data.md). A pod has a {@link Request} in an annotation. The
 * kubelet pulls its image, starts no container, and puts a {@link Result} in the container's
 * waiting message.
 */
public final class ImageInspection {
  public static final String ANNOTATION = "compose.kontiki.io/inspect";

  /** The waiting reason whose message is a result. */
  public static final String DONE = "ImageInspected";

  /** The waiting reason whose message says why there is no result. */
  public static final String FAILED = "ImageInspectionError";

  private ImageInspection() {}

  /**
   * What to look up besides the image's configuration.
   *
   * @param names users and groups
   * @param containerId a container in the pod's namespace whose mounts to report, or empty
   */
  public record Request(List<String> names, String containerId) {}

  /** A user's ID and primary group. */
  public record User(long uid, long gid) {}

  /** An image's HEALTHCHECK, with Docker's forms of a test. Zero stands for a default. */
  public record HealthCheck(
      List<String> test,
      long intervalNanos,
      long timeoutNanos,
      long startPeriodNanos,
      long retries) {
    public static final HealthCheck NONE = new HealthCheck(List.of(), 0, 0, 0, 0);
  }

  /** Those of the requested names that are in the image's /etc/passwd and /etc/group. */
  public record Accounts(Map<String, User> users, Map<String, Long> groups) {}

  /**
   * What a kubelet has found.
   *
   * @param volumes the paths that the image declares with VOLUME
   * @param canCopy whether the image has sh, ls and cp
   * @param mounts the node's path for each mount of the requested container, by its path there
   */
  public record Result(
      List<String> volumes,
      HealthCheck healthCheck,
      Accounts accounts,
      boolean canCopy,
      Map<String, String> mounts) {}
}
