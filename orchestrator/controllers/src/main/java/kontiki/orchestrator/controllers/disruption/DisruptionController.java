package kontiki.orchestrator.controllers.disruption;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.DisruptionTargetCondition;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * Maintains in each PodDisruptionBudget the number of pods that may be evicted, and resets the
 * DisruptionTarget condition of pods that were not deleted after all.
 */
public final class DisruptionController extends Controller {
  private final Resource<PodDisruptionBudget> budgets = client.resource(PodDisruptionBudget.class);
  private final Resource<Pod> pods = client.resource(Pod.class);
  private final Store<PodDisruptionBudget> budgetStore = cluster.disruptionBudgets.store();
  private final Store<Pod> podStore = cluster.pods.store();
  private final WorkloadScaleFinder scales;
  private final Events events = eventRecorder("controllermanager");
  private final WorkQueue<String> staleTargetQueue = new WorkQueue<>(clock);

  public DisruptionController(ControllerContext context) {
    super("disruption", context);
    this.scales = new WorkloadScaleFinder(context);
    addLoop(cluster.disruptionBudgets, this::reconcile);
    addLoop(
        context.loop(
            "disruption-target", cluster.pods, staleTargetQueue, this::clearStaleDisruptionTarget));
    enqueueChanges(cluster.disruptionBudgets);
    cluster.pods.handler(ResourceHandler.of(this::podChanged, this::podUpdated, this::podChanged));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<PodDisruptionBudget> found = budgetStore.get(key);
    if (found.isEmpty()) {
      return null;
    }
    PodDisruptionBudget budget = found.get();
    Instant now = clock.instant();
    List<Pod> selected =
        podStore.inNamespace(budget.getMetadata().getNamespace()).stream()
            .filter(pod -> LabelSelectors.matches(budget.getSpec().getSelector(), pod))
            .toList();
    DisruptionBudgetPlan plan;
    try {
      int scale = DisruptionBudgetPlan.needsScale(budget) ? scales.expectedScale(selected) : 0;
      plan = DisruptionBudgetPlan.decide(budget, selected, scale, now);
    } catch (ApiException | IllegalArgumentException e) {
      String message = String.valueOf(e.getMessage());
      events.warning(
          budget,
          "CalculateExpectedPodCountFailed",
          "Failed to calculate the number of expected pods: " + message);
      updateStatus(budget, DisruptionBudgetPlan.failed(budget, message, now));
      throw e;
    }
    recordEvents(budget, selected);

    for (Pod pod : plan.notDeleted()) {
      events.warning(
          pod, "NotDeleted", "Pod was expected by PDB " + key + " to be deleted but it wasn't");
    }
    updateStatus(budget, plan.status());
    return plan.recheck().map(at -> Duration.between(now, at).plusSeconds(1)).orElse(null);
  }

  private void recordEvents(PodDisruptionBudget budget, List<Pod> selected) {
    selected.stream()
        .filter(pod -> Pods.isActive(pod) && budgetsOf(pod).size() > 1)
        .findFirst()
        .ifPresent(pod ->
            events.warning(
                pod,
                "MultiplePodDisruptionBudgets",
                "The pod matches several PodDisruptionBudgets, so it cannot be evicted. Change"
                    + " their selectors."));
    if (selected.isEmpty()) {
      events.normal(budget, "NoPods", "No matching pods found");
    }
    if (DisruptionBudgetPlan.needsScale(budget)
        && selected.stream().anyMatch(pod -> Owners.controllerOf(pod).isEmpty())) {
      events.warning(
          budget,
          "UnmanagedPods",
          "Some of the selected pods have no controller and are not counted. Set"
              + " .spec.minAvailable to a number to count them.");
    }
  }

  private void updateStatus(PodDisruptionBudget budget, PodDisruptionBudgetStatus status) {
    if (!status.equals(budget.getStatus())) {
      budgets.updateStatus(new PodDisruptionBudgetBuilder(budget).withStatus(status).build());
    }
  }

  /** Resets the DisruptionTarget condition of a pod that was not deleted within the timeout. */
  private @Nullable Duration clearStaleDisruptionTarget(String key) {
    Pod pod = podStore.get(key).orElse(null);
    Instant since = pod == null ? null : targetSince(pod).orElse(null);
    if (pod == null || since == null) {
      return null;
    }
    Instant now = clock.instant();
    Instant deadline = since.plus(DisruptionBudgetPlan.DELETION_TIMEOUT);
    if (deadline.isAfter(now)) {
      return Duration.between(now, deadline);
    }
    Pod updated = new PodBuilder(pod).build();
    for (PodCondition condition : updated.getStatus().getConditions()) {
      if (condition.getType().equals(DisruptionTargetCondition.TYPE)) {
        condition.setStatus("False");
        condition.setReason(null);
        condition.setMessage(null);
        condition.setLastTransitionTime(Timestamps.format(now));
      }
    }
    pods.updateStatus(updated);
    return null;
  }

  /**
   * Returns when the pod became a disruption target. Terminations by the kubelet are excluded
   * because they can take longer.
   */
  private static Optional<Instant> targetSince(Pod pod) {
    return Pods.isActive(pod)
        ? Pods.condition(pod, DisruptionTargetCondition.TYPE)
            .filter(condition -> condition.getStatus().equals("True"))
            .filter(condition -> !"TerminationByKubelet".equals(condition.getReason()))
            .flatMap(condition -> Timestamps.parse(condition.getLastTransitionTime()))
        : Optional.empty();
  }

  private void podUpdated(Pod old, Pod pod) {
    if (!LabelSelectors.labels(old).equals(LabelSelectors.labels(pod))) {
      podChanged(old);
    }
    podChanged(pod);
  }

  private List<PodDisruptionBudget> budgetsOf(Pod pod) {
    return budgetStore.inNamespace(pod.getMetadata().getNamespace()).stream()
        .filter(budget -> LabelSelectors.matches(budget.getSpec().getSelector(), pod))
        .toList();
  }

  private void podChanged(Pod pod) {
    budgetsOf(pod).forEach(this::enqueue);
    if (targetSince(pod).isPresent()) {
      staleTargetQueue.add(Store.key(pod));
    }
  }
}
