package kontiki.orchestrator.controllers.podgc;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.DisruptionTargetCondition;
import org.jspecify.annotations.Nullable;

/**
 * Deletes pods that no kubelet will clean up: pods on deleted or out-of-service nodes, terminating
 * pods that were never scheduled, and finished pods above the threshold. Scans all pods every
 * {@link #PERIOD}.
 */
public final class PodGcController extends Controller {
  public static final int DEFAULT_THRESHOLD = 12_500;

  static final Duration PERIOD = Duration.ofSeconds(20);

  /** How long a node must be missing before its pods are removed. */
  static final Duration QUARANTINE = Duration.ofSeconds(40);

  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final String ALL = "pods";

  private final Resource<Pod> pods = client.resource(Pod.class);
  private final Resource<Node> nodes = client.resource(Node.class);
  private final Store<Pod> podStore = cluster.pods.store();
  private final Store<Node> nodeStore = cluster.nodes.store();
  private final Events events = eventRecorder("pod-garbage-collector");
  private final Map<String, Instant> missingSince = new HashMap<>();
  private final int threshold;

  public PodGcController(ControllerContext context, int threshold) {
    super("pod-garbage-collector", context);
    this.threshold = threshold;
    addLoop(new WorkLoop<>("podgc", queue, this::reconcile));
    queue.addAfter(ALL, Duration.ofSeconds(1));
    enqueueChanges(
        cluster.pods, pod -> Pods.isTerminating(pod) && Pods.nodeName(pod).isEmpty(), _ -> ALL);
  }

  private @Nullable Duration reconcile(String key) {
    Map<String, Node> nodesByName = new HashMap<>();
    nodeStore.list().forEach(node -> nodesByName.put(node.getMetadata().getName(), node));
    PodGcPlan plan = PodGcPlan.decide(podStore.list(), nodesByName, threshold);
    Stream.concat(plan.unscheduled().stream(), plan.outOfService().stream())
        .forEach(pod -> runIsolated(pod, () -> failAndDelete(pod)));
    plan.finished().forEach(pod -> runIsolated(pod, () -> forceDelete(pod)));
    Map<String, List<Pod>> orphans = new TreeMap<>();
    for (Pod pod : plan.orphaned()) {
      orphans.computeIfAbsent(Pods.nodeName(pod), _ -> new ArrayList<>()).add(pod);
    }
    missingSince.keySet().retainAll(orphans.keySet());
    Instant now = MonotonicClock.of(clock).instant();
    orphans.keySet().forEach(node -> missingSince.putIfAbsent(node, now));
    orphans.forEach((node, nodePods) -> {
      if (!now.isBefore(missingSince.getOrDefault(node, now).plus(QUARANTINE))) {
        runIsolated(nodePods.getFirst(), () -> removeOrphans(node, nodePods));
      }
    });
    return PERIOD;
  }

  /** With many nodes the plan may be minutes old by now, and its pods may already be deleted. */
  private void removeOrphans(String node, List<Pod> planned) {
    List<Pod> remaining =
        planned.stream().filter(pod -> podStore.get(Store.key(pod)).isPresent()).toList();
    if (remaining.isEmpty() || nodes.find(node).isPresent()) {
      return;
    }
    String message = "PodGC: node no longer exists";
    for (Pod pod : remaining) {
      runIsolated(
          pod,
          () ->
              failAndDelete(
                  DisruptionTargetCondition.mark(
                      pod, "DeletionByPodGC", message, clock.instant())));
    }
  }

  /** Runs a deletion so that its failure does not block the others. The next sync retries it. */
  private void runIsolated(Pod pod, Runnable removal) {
    try {
      removal.run();
    } catch (RuntimeException e) {
      queue.addAfter(ALL, RETRY);
      if (!(e instanceof ApiException apiError && apiError.isConflict())) {
        events.warning(
            pod, "FailedDelete", "The pod garbage collector will retry: " + e.getMessage());
      }
    }
  }

  /** Sets the phase to Failed first, so that the pod's controller sees it finish, not vanish. */
  private void failAndDelete(Pod pod) {
    if (!Pods.isFinished(pod)) {
      ObjectMeta meta = pod.getMetadata();
      List<PodCondition> conditions =
          pod.getStatus() == null ? List.of() : pod.getStatus().getConditions();
      var patch =
          Map.of(
              "metadata",
                  Map.of("uid", meta.getUid(), "resourceVersion", meta.getResourceVersion()),
              "status", Map.of("phase", "Failed", "conditions", conditions));
      ApiCalls.ignoring(
          ApiException::isNotFound,
          () -> pods.inNamespace(meta.getNamespace()).mergePatchStatus(meta.getName(), patch));
    }
    forceDelete(pod);
  }

  private void forceDelete(Pod pod) {
    if (Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())) {
      return; // Already force-deleted; only a finalizer remains.
    }
    pods.inNamespace(pod.getMetadata().getNamespace())
        .deleteIfPresent(
            pod.getMetadata().getName(), DeleteOptions.force(pod.getMetadata().getUid()));
  }
}
