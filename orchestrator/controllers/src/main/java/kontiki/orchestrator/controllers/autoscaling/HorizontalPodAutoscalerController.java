package kontiki.orchestrator.controllers.autoscaling;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.autoscaling.AutoscalerPlan.Outcome;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * Scales workloads according to their HorizontalPodAutoscalers. Each HPA is reconciled when it
 * changes and then once per sync period. Idle when there are no HPAs.
 */
public final class HorizontalPodAutoscalerController extends Controller {
  private final Resource<HorizontalPodAutoscaler> autoscalers =
      client.resource(HorizontalPodAutoscaler.class);
  private final Store<HorizontalPodAutoscaler> autoscalerStore = cluster.autoscalers.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final ScaleClient scales;
  private final MetricsClient metrics;
  private final AutoscalerPlanner planner;
  private final Duration period;
  private final Events events = eventRecorder("horizontal-pod-autoscaler");
  private final Map<String, ScalingHistory> histories = new ConcurrentHashMap<>();

  /** The last known pod selector of each HPA's target. */
  private final Map<String, LabelSelector> selectors = new ConcurrentHashMap<>();

  public HorizontalPodAutoscalerController(ControllerContext context, AutoscalerOptions options) {
    super("horizontal-pod-autoscaler", context);
    RestMapper restMapper = new RestMapper(client);
    this.scales = new ScaleClient(client, restMapper);
    this.metrics = new MetricsClient(client, restMapper);
    this.planner = new AutoscalerPlanner(options);
    this.period = options.period;
    addLoop(cluster.autoscalers, this::reconcile);
    cluster.autoscalers.handler(
        ResourceHandler.onChange(HorizontalPodAutoscalerController::specChanged, this::enqueue));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<HorizontalPodAutoscaler> found = autoscalerStore.get(key);
    if (found.isEmpty()) {
      histories.remove(key);
      selectors.remove(key);
      return null;
    }
    reconcileAutoscaler(key, found.get());
    return period;
  }

  private void record(HorizontalPodAutoscaler autoscaler, Outcome outcome) {
    histories.put(Store.key(autoscaler), outcome.history());
    outcome.events().forEach(event -> event.record(events, autoscaler));
    writeStatus(autoscaler, outcome.status());
  }

  private HorizontalPodAutoscaler writeStatus(
      HorizontalPodAutoscaler autoscaler, HorizontalPodAutoscalerStatus status) {
    return status.equals(autoscaler.getStatus())
        ? autoscaler
        : autoscalers.updateStatus(
            new HorizontalPodAutoscalerBuilder(autoscaler).withStatus(status).build());
  }

  private void reconcileAutoscaler(String key, HorizontalPodAutoscaler autoscaler) {
    String namespace = autoscaler.getMetadata().getNamespace();
    ScalingHistory history =
        histories.getOrDefault(key, ScalingHistory.NONE).notAfter(clock.instant());
    ScaleClient.TargetScale scale;
    try {
      scale = scales.find(namespace, autoscaler.getSpec().getScaleTargetRef());
    } catch (ApiException e) {
      String error = String.valueOf(e.getMessage());
      record(autoscaler, planner.failedGetScale(autoscaler, error, history, clock.instant()));
      return;
    }
    ScaleTarget workload = workload(key, namespace, scale);
    List<MetricReading> readings =
        AutoscalerPlanner.needsMetrics(autoscaler, workload)
            ? metrics.read(AutoscalerPlanner.metrics(autoscaler), namespace, scale.selector())
            : List.of();
    Instant now = clock.instant();
    switch (planner.decide(autoscaler, workload, readings, history, now)) {
      case AutoscalerPlan.NoChange noChange -> record(autoscaler, noChange.outcome());
      case AutoscalerPlan.Rescale resize -> {
        // ScaledToZero is written first. Without it, a crash would leave the workload paused.
        HorizontalPodAutoscaler latest =
            resize.to() == 0 ? writeStatus(autoscaler, resize.draft().unchanged()) : autoscaler;
        record(latest, resize(scale, resize, now));
      }
    }
  }

  private Outcome resize(
      ScaleClient.TargetScale scale, AutoscalerPlan.Rescale resize, Instant now) {
    try {
      scales.update(scale, resize.to());
      return resize.succeeded(now);
    } catch (ApiException e) {
      if (e.isConflict()) {
        // The workload changed concurrently, so retry with fresh state.
        throw e;
      }
      return resize.failed(String.valueOf(e.getMessage()));
    }
  }

  /** Returns the target's state, its pods, and the HPAs that select any of those pods. */
  private ScaleTarget workload(String key, String namespace, ScaleClient.TargetScale scale) {
    LabelSelector own = selector(scale.selector());
    selectors.put(key, own);
    List<Pod> pods =
        podStore.inNamespace(namespace).stream().filter(pod -> selects(own, pod)).toList();
    List<String> overlapping =
        selectors.entrySet().stream()
            .filter(each -> each.getKey().startsWith(namespace + "/"))
            .filter(each -> pods.stream().anyMatch(pod -> selects(each.getValue(), pod)))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return new ScaleTarget(
        scale.replicas(), scale.statusReplicas(), scale.selector(), pods, overlapping);
  }

  private static LabelSelector selector(String text) {
    try {
      return text.isEmpty() ? LabelSelector.NOTHING : LabelSelector.parse(text);
    } catch (IllegalArgumentException e) {
      // An invalid selector is reported in the HPA's status.
      return LabelSelector.NOTHING;
    }
  }

  private static boolean selects(LabelSelector selector, Pod pod) {
    Map<String, String> labels = LabelSelectors.labels(pod);
    return selector.matches(labels::get);
  }

  /** Ignores status-only updates, such as this controller's own. */
  private static boolean specChanged(HorizontalPodAutoscaler old, HorizontalPodAutoscaler now) {
    return !old.getSpec().equals(now.getSpec());
  }
}
