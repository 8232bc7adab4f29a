package kontiki.orchestrator.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Indexes;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.pod.DisruptionTargetCondition;
import org.jspecify.annotations.Nullable;

/**
 * Evicts pods from nodes with NoExecute taints that they do not tolerate, or no longer tolerate.
 * Level-triggered by pod key; a pod with a future deadline is requeued for that time.
 */
public final class TaintEvictionController extends Controller {
  private final Resource<Pod> pods;
  private final Store<Pod> podStore;
  private final Store<Node> nodeStore;
  private final Events events;
  private final TaintTimeTracker taints = new TaintTimeTracker();
  private final WorkQueue<String> queue;

  public TaintEvictionController(ControllerContext context) {
    super("taint-eviction", context);
    this.pods = context.client().resource(Pod.class);
    this.podStore = context.cluster().pods.store();
    this.nodeStore = context.cluster().nodes.store();
    this.events = context.events().apply("taint-eviction-controller");
    this.queue = new WorkQueue<>(clock);
    addLoop(context.loop(name(), context.cluster().pods, queue, this::reconcile));
    context.cluster().nodes.handler(ResourceHandler.each(this::nodeChanged));
    context
        .cluster()
        .pods
        .handler(
            ResourceHandler.each(pod -> {
              boolean tainted =
                  nodeStore
                      .get(Pods.nodeName(pod))
                      .filter(TaintEvictionController::hasNoExecuteTaint)
                      .isPresent();
              if (tainted) {
                queue.add(Store.key(pod));
              }
            }));
  }

  private static boolean hasNoExecuteTaint(Node node) {
    return NodeHealth.taints(node).stream()
        .anyMatch(t -> NodeHealth.NO_EXECUTE.equals(t.getEffect()));
  }

  private void nodeChanged(Node node) {
    taints.observe(node, clock.instant());
    if (nodeStore.get(node.getMetadata().getName()).isEmpty()) {
      taints.forget(node.getMetadata().getName());
    }
    if (hasNoExecuteTaint(node)) {
      podStore
          .byIndex(Indexes.NODE, node.getMetadata().getName())
          .forEach(pod -> queue.add(Store.key(pod)));
    }
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Pod> found = podStore.get(key);
    if (found.isEmpty() || Pods.isTerminating(found.get())) {
      return null;
    }
    Pod pod = found.get();
    Optional<Node> node = nodeStore.get(Pods.nodeName(pod));
    if (node.isEmpty()) {
      return null;
    }
    Instant now = clock.instant();
    Optional<Instant> deadline =
        TaintEvictionDeadline.compute(pod, taints.observe(node.get(), now), now);
    if (deadline.isEmpty()) {
      return null;
    }
    if (deadline.get().isAfter(now)) {
      return Duration.between(now, deadline.get());
    }
    events.normal(pod, "TaintManagerEviction", "Marking for deletion Pod " + key);
    pods.updateStatus(
        DisruptionTargetCondition.mark(
            pod, "DeletionByTaintManager", "Taint manager: deleting due to NoExecute taint", now));
    pods.inNamespace(pod.getMetadata().getNamespace())
        .deleteIfPresent(
            pod.getMetadata().getName(), DeleteOptions.ofUid(pod.getMetadata().getUid()));
    return null;
  }
}
