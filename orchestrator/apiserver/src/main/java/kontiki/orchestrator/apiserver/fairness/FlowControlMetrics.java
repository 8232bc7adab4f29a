package kontiki.orchestrator.apiserver.fairness;

import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Level;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Route;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;

/** Renders the flow control metrics under the names that Kubernetes uses. */
final class FlowControlMetrics {
  private static final String PREFIX = "apiserver_flowcontrol_";

  private FlowControlMetrics() {}

  static void write(FlowControlConfig configuration, MetricsWriter out) {
    configuration.levels().forEach(level -> write(level, out));
    configuration.routes().forEach(route -> write(route, out));
  }

  private static void write(Level level, MetricsWriter out) {
    String[] labels = {"priority_level", level.settings().name()};
    out.gauge(
        PREFIX + "nominal_limit_seats", "Configured seats.", level.bounds().nominal(), labels);
    out.gauge(PREFIX + "lower_limit_seats", "Seats after lending.", level.bounds().lower(), labels);
    out.gauge(
        PREFIX + "upper_limit_seats", "Seats after borrowing.", level.bounds().upper(), labels);
    out.gauge(PREFIX + "current_limit_seats", "Current limit.", level.limiter().limit(), labels);
    out.gauge(PREFIX + "current_executing_seats", "Seats in use.", level.limiter().inUse(), labels);
    out.gauge(
        PREFIX + "demand_seats_smoothed", "Smoothed demand.", level.demand().smoothed(), labels);
  }

  private static void write(Route route, MetricsWriter out) {
    String[] labels = {
      "flow_schema", route.schema().name(), "priority_level", route.level().settings().name()
    };
    FlowSchemaCounters counters = route.counters();
    long dispatched = counters.waits.count();
    long executing = dispatched - counters.finished.sum();
    out.gauge(PREFIX + "current_executing_requests", "Executing requests.", executing, labels);
    out.gauge(
        PREFIX + "current_inqueue_requests", "Queued requests.", counters.inQueue.sum(), labels);
    out.counter(PREFIX + "dispatched_requests_total", "Dispatched requests.", dispatched, labels);
    Family rejected = out.counter(PREFIX + "rejected_requests_total", "Rejected requests.");
    for (Outcome outcome : Outcome.values()) {
      long count = counters.rejections(outcome);
      if (count > 0) {
        rejected.sample(count, MetricsWriter.concat(labels, "reason", outcome.reason));
      }
    }
    if (dispatched > 0) {
      out.histogram(
          PREFIX + "request_wait_duration_seconds",
          "Time that requests waited in a queue.",
          counters.waits,
          MetricsWriter.concat(labels, "execute", "true"));
    }
  }
}
