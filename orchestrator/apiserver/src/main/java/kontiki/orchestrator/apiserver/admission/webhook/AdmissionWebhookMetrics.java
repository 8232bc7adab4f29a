package kontiki.orchestrator.apiserver.admission.webhook;

import java.util.concurrent.atomic.LongAdder;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.LabeledMetric;
import kontiki.base.metrics.MetricsWriter;

/** The calls to admission webhooks, under Kubernetes' metric names. Thread-safe. */
public final class AdmissionWebhookMetrics {
  private static final double[] BUCKETS = {0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25};

  /**
   * The labels of a call.
   *
   * @param type {@code admit} for a mutating webhook, otherwise {@code validating}
   * @param rejected whether the call made the request fail
   */
  record Call(String name, String type, String operation, int code, boolean rejected) {}

  private final LabeledMetric<LongAdder> requests =
      LabeledMetric.counter(
          "apiserver_admission_webhook_request_total",
          "Calls to admission webhooks by result.",
          "code",
          "name",
          "operation",
          "rejected",
          "type");
  private final LabeledMetric<Histogram> durations =
      LabeledMetric.seconds(
          "apiserver_admission_webhook_admission_duration_seconds",
          "Latency of admission webhooks.",
          BUCKETS,
          "name",
          "operation",
          "rejected",
          "type");

  void record(Call call, long nanos) {
    String rejected = Boolean.toString(call.rejected());
    requests
        .labels(Integer.toString(call.code()), call.name(), call.operation(), rejected, call.type())
        .increment();
    durations.labels(call.name(), call.operation(), rejected, call.type()).record(nanos);
  }

  public void write(MetricsWriter out) {
    requests.write(out);
    durations.write(out);
  }
}
