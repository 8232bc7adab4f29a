package kontiki.orchestrator.apiserver.fairness;

import java.util.function.ToDoubleFunction;
import kontiki.orchestrator.apiserver.fairness.FlowConfiguration.Lane;
import kontiki.orchestrator.apiserver.fairness.FlowConfiguration.Level;
import kontiki.orchestrator.apiserver.fairness.PriorityLevel.Outcome;

/** Renders the flow control metrics under the names that Kubernetes uses. */
final class FlowMetrics {
  private static final String PREFIX = "apiserver_flowcontrol_";

  private final FlowConfiguration configuration;
  private final StringBuilder out = new StringBuilder(8_192);

  private FlowMetrics(FlowConfiguration configuration) {
    this.configuration = configuration;
  }

  static String text(FlowConfiguration configuration) {
    FlowMetrics metrics = new FlowMetrics(configuration);
    metrics.ofLevels("nominal_limit_seats", level -> level.bounds().nominal());
    metrics.ofLevels("lower_limit_seats", level -> level.bounds().lower());
    metrics.ofLevels("upper_limit_seats", level -> level.bounds().upper());
    metrics.ofLevels("current_limit_seats", level -> level.line().limit());
    metrics.ofLevels("current_executing_seats", level -> level.line().inUse());
    metrics.ofLevels("demand_seats_smoothed", level -> level.demand().usual());
    metrics.ofLanes(
        "current_executing_requests",
        "gauge",
        lane -> lane.counters().dispatched.sum() - lane.counters().ended.sum());
    metrics.ofLanes("current_inqueue_requests", "gauge", lane -> lane.counters().inQueue.sum());
    metrics.ofLanes(
        "dispatched_requests_total", "counter", lane -> lane.counters().dispatched.sum());
    metrics.refusals();
    metrics.waits();
    return metrics.out.toString();
  }

  private void type(String name, String type) {
    out.append("# TYPE ").append(PREFIX).append(name).append(' ').append(type).append('\n');
  }

  private void line(String name, String labels, double value) {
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

  private static String labels(Lane lane) {
    return "flow_schema=\"" + lane.schema().name() + "\"," + label(lane.level());
  }

  private void ofLevels(String name, ToDoubleFunction<Level> value) {
    type(name, "gauge");
    configuration.levels().forEach(level -> line(name, label(level), value.applyAsDouble(level)));
  }

  private void ofLanes(String name, String type, ToDoubleFunction<Lane> value) {
    type(name, type);
    configuration.lanes().forEach(lane -> line(name, labels(lane), value.applyAsDouble(lane)));
  }

  private void refusals() {
    String name = "rejected_requests_total";
    type(name, "counter");
    for (Lane lane : configuration.lanes()) {
      for (Outcome why : Outcome.values()) {
        long count = lane.counters().refusals(why);
        if (count > 0) {
          line(name, labels(lane) + ",reason=\"" + why.reason + "\"", count);
        }
      }
    }
  }

  private void waits() {
    String name = "request_wait_duration_seconds";
    type(name, "histogram");
    for (Lane lane : configuration.lanes()) {
      FlowCounters counters = lane.counters();
      long count = counters.dispatched.sum();
      if (count == 0) {
        continue;
      }
      String labels = "execute=\"true\"," + labels(lane);
      for (int i = 0; i < FlowCounters.WAIT_SECONDS.length; i++) {
        line(
            name + "_bucket",
            labels + ",le=\"" + FlowCounters.WAIT_SECONDS[i] + "\"",
            counters.begunWithin(i));
      }
      line(name + "_bucket", labels + ",le=\"+Inf\"", count);
      line(name + "_sum", labels, counters.waitedSeconds());
      line(name + "_count", labels, count);
    }
  }
}
