package kontiki.orchestrator.federation;

import java.time.Instant;
import java.util.Optional;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.component.Health;

/** The leadership and sync results of a controller, for health checks and metrics. Thread-safe. */
final class ControllerStatus {
  private static final Optional<String> NOT_SYNCED =
      Optional.of("the first sync has not completed");

  private final String controller;
  private boolean leading;
  private Optional<String> problem = NOT_SYNCED;
  private double successes;
  private double failures;
  private Instant lastSuccess = Instant.EPOCH;

  ControllerStatus(String controller) {
    this.controller = controller;
  }

  synchronized boolean isLeading() {
    return leading;
  }

  synchronized void setLeading(boolean leading) {
    this.leading = leading;
    problem = NOT_SYNCED;
  }

  synchronized void recordSuccess(Instant now) {
    successes++;
    lastSuccess = now;
    problem = Optional.empty();
  }

  synchronized void recordFailure(String error) {
    failures++;
    problem = Optional.of(error);
  }

  /** Only readiness can fail, because a restart does not end an outage. A standby is ready. */
  Health health() {
    return new Health().ready("sync", this::problem);
  }

  private synchronized Optional<String> problem() {
    return leading ? problem : Optional.empty();
  }

  synchronized void writeMetrics(MetricsWriter out) {
    String[] labels = {"controller", controller};
    out.gauge(
        "kontiki_federation_leader", "1 if this instance is active.", leading ? 1 : 0, labels);
    out.counter(
        "kontiki_federation_syncs_total",
        "Syncs, including failed ones.",
        successes + failures,
        labels);
    out.counter("kontiki_federation_sync_errors_total", "Failed syncs.", failures, labels);
    out.gauge(
        "kontiki_federation_last_sync_timestamp_seconds",
        "When a sync last succeeded, or 0.",
        (double) lastSuccess.getEpochSecond(),
        labels);
  }
}
