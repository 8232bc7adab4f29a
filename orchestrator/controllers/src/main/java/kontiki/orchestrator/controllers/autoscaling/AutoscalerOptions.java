package kontiki.orchestrator.controllers.autoscaling;

import java.time.Duration;
import kontiki.orchestrator.component.DurationFlag;
import picocli.CommandLine.Option;

/** HPA settings that apply unless an HPA overrides them. */
public final class AutoscalerOptions {
  private static final Duration MIN_SYNC_PERIOD = Duration.ofSeconds(1);

  @Option(
      names = "--horizontal-pod-autoscaler-sync-period",
      defaultValue = "15s",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How often each HPA evaluates its metrics (default: 15s).")
  Duration period = Duration.ofSeconds(15);

  @Option(
      names = "--horizontal-pod-autoscaler-tolerance",
      defaultValue = "0.1",
      paramLabel = "FRACTION",
      description = "Relative deviation from the target that causes no scaling (default: 0.1).")
  double tolerance = 0.1;

  @Option(
      names = "--horizontal-pod-autoscaler-downscale-stabilization",
      defaultValue = "5m",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description = "How long the highest recommendation delays a scale-down (default: 5m).")
  Duration stabilization = Duration.ofMinutes(5);

  @Option(
      names = "--horizontal-pod-autoscaler-cpu-initialization-period",
      defaultValue = "5m",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "Period after pod start in which CPU counts only if the pod is ready (default: 5m).")
  Duration cpuInitialization = Duration.ofMinutes(5);

  @Option(
      names = "--horizontal-pod-autoscaler-initial-readiness-delay",
      defaultValue = "30s",
      paramLabel = "DURATION",
      converter = DurationFlag.class,
      description =
          "A pod unready since this soon after its start counts as never ready (default: 30s).")
  Duration readinessDelay = Duration.ofSeconds(30);

  /** Creates options with the Kubernetes defaults, which command-line flags override. */
  public AutoscalerOptions() {}

  /**
   * Rejects settings that would make the controller spin or never scale.
   *
   * @throws IllegalArgumentException naming the invalid flag
   */
  public void validate() {
    if (period.compareTo(MIN_SYNC_PERIOD) < 0) {
      throw new IllegalArgumentException(
          "--horizontal-pod-autoscaler-sync-period must be at least 1s, got " + period);
    }
    if (!(tolerance >= 0)) {
      throw new IllegalArgumentException(
          "--horizontal-pod-autoscaler-tolerance must be at least 0, got " + tolerance);
    }
  }
}
