package kontiki.orchestrator.controllers.autoscaling;

/** Thrown when no replica count can be computed from a metric. The message gives the reason. */
final class InvalidMetricException extends Exception {
  private static final long serialVersionUID = 1L;

  InvalidMetricException(String message) {
    super(message);
  }
}
