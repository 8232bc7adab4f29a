package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.model.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Nominates a node for the preemptor and deletes the victims. If one deletion fails, the others
 * still proceed; the preemptor's next scheduling attempt sees the result.
 */
final class Displacement {
  private static final Logger LOG = LoggerFactory.getLogger(Displacement.class);

  private final Resource<Pod> pods;
  private final SchedulerCache cache;
  private final PodNotes notes;
  private final Events events;

  Displacement(Resource<Pod> pods, SchedulerCache cache, PodNotes notes, Events events) {
    this.pods = pods;
    this.cache = cache;
    this.notes = notes;
    this.events = events;
  }

  /**
   * Nominates the node and clears its lower-priority nominations. Runs on the scheduling thread.
   */
  void begin(PodInfo pod, Decision.Displacing plan) {
    for (Snapshot.Promise other : cache.promises()) {
      if (other.node().equals(plan.node()) && other.pod().priority() < pod.priority()) {
        cache.breakPromise(other.pod().key());
      }
    }
    cache.promise(pod, plan.node());
  }

  /** Deletes the victims. Blocks on API requests. */
  void run(PodInfo pod, Decision.Displacing plan) {
    for (PodInfo victim : plan.victims()) {
      if (victim.terminating()) {
        continue;
      }
      try {
        notes.leaves(victim.pod());
        pods.inNamespace(victim.namespace())
            .delete(victim.pod().getMetadata().getName(), DeleteOptions.ofUid(victim.uid()));
        events.normal(
            victim.pod(), "Preempted", "Preempted by pod " + pod.uid() + " on node " + plan.node());
        LOG.info("pod={} event=preempted by={} node={}", victim.key(), pod.key(), plan.node());
      } catch (ApiException e) {
        LOG.info("pod={} event=preemption-failed error={}", victim.key(), e.getMessage());
      }
    }
  }
}
