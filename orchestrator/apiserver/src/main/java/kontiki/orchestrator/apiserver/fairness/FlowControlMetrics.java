package kontiki.orchestrator.apiserver.fairness;

import java.util.function.ToDoubleFunction;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Level;
import kontiki.orchestrator.apiserver.fairness.FlowControlConfig.Route;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;

/** Renders the flow control metrics under the names that Kubernetes uses. */
final class FlowControlMetrics {
  private static final String PREFIX = "apiserver_flowcontrol_";

  private final FlowControlConfig configuration;
  private final StringBuilder out = new StringBuilder(8_192);

  private FlowControlMetrics(FlowControlConfig configuration) {
    this.configuration = configuration;
  }

  static String text(FlowControlConfig configuration) {
    FlowControlMetrics metrics = new FlowControlMetrics(configuration);
    metrics.writePerLevel("nominal_limit_seats", level -> level.bounds().nominal());
    metrics.writePerLevel("lower_limit_seats", level -> level.bounds().lower());
    metrics.writePerLevel("upper_limit_seats", level -> level.bounds().upper());
    metrics.writePerLevel("current_limit_seats", level -> level.limiter().limit());
    metrics.writePerLevel("current_executing_seats", level -> level.limiter().inUse());
    metrics.writePerLevel("demand_seats_smoothed", level -> level.demand().smoothed());
    metrics.writePerSchema(
        "current_executing_requests",
        "gauge",
        route -> route.counters().dispatched.sum() - route.counters().finished.sum());
    metrics.writePerSchema(
        "current_inqueue_requests", "gauge", route -> route.counters().inQueue.sum());
    metrics.writePerSchema(
        "dispatched_requests_total", "counter", route -> route.counters().dispatched.sum());
    metrics.writeRejections();
    metrics.writeWaitHistogram();
    return metrics.out.toString();
  }

  private void writeType(String name, String type) {
    out.append("# TYPE ").append(PREFIX).append(name).append(' ').append(type).append('\n');
  }

  private void writeSample(String name, String labels, double value) {
    out.append(PREFIX).append(name).append('{').append(labels).append("} ");
    if (value == Math.rint(value)) {
      out.append((long) value).append('\n');
    } else {
      out.append(value).append('\n');
    }
  }

  private static String label(Level level) {
    return "priority_level=\"" + level.settings().name() + "\"";
  }

  private static String labels(Route route) {
    return "flow_schema=\"" + route.schema().name() + "\"," + label(route.level());
  }

  private void writePerLevel(String name, ToDoubleFunction<Level> value) {
    writeType(name, "gauge");
    configuration
        .levels()
        .forEach(level -> writeSample(name, label(level), value.applyAsDouble(level)));
  }

  private void writePerSchema(String name, String type, ToDoubleFunction<Route> value) {
    writeType(name, type);
    configuration
        .routes()
        .forEach(route -> writeSample(name, labels(route), value.applyAsDouble(route)));
  }

  private void writeRejections() {
    String name = "rejected_requests_total";
    writeType(name, "counter");
    for (Route route : configuration.routes()) {
      for (Outcome outcome : Outcome.values()) {
        long count = route.counters().rejections(outcome);
        if (count > 0) {
          writeSample(name, labels(route) + ",reason=\"" + outcome.reason + "\"", count);
        }
      }
    }
  }

  private void writeWaitHistogram() {
    String name = "request_wait_duration_seconds";
    writeType(name, "histogram");
    for (Route route : configuration.routes()) {
      FlowSchemaCounters counters = route.counters();
      long count = counters.dispatched.sum();
      if (count == 0) {
        continue;
      }
      String labels = "execute=\"true\"," + labels(route);
      for (int i = 0; i < FlowSchemaCounters.WAIT_BUCKET_SECONDS.length; i++) {
        writeSample(
            name + "_bucket",
            labels + ",le=\"" + FlowSchemaCounters.WAIT_BUCKET_SECONDS[i] + "\"",
            counters.dispatchedWithin(i));
      }
      writeSample(name + "_bucket", labels + ",le=\"+Inf\"", count);
      writeSample(name + "_sum", labels, counters.waitedSeconds());
      writeSample(name + "_count", labels, count);
    }
  }
}
