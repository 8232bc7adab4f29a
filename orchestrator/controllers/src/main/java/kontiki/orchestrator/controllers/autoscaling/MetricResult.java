package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.autoscaling.v2.MetricStatus;

/** The result of evaluating one metric of an HPA. */
sealed interface MetricResult {
  /** The metric proposes a replica count. {@code metric} is its name in messages. */
  record Proposal(int replicas, String metric, MetricStatus status) implements MetricResult {}

  /**
   * The metric could not be evaluated.
   *
   * @param reason the reason of the condition and the event
   * @param cause the event message
   * @param error the message as it appears in the summary of all metrics
   */
  record Invalid(String reason, String cause, String error) implements MetricResult {}
}
