package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Pod;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.scheduler.model.ClusterSnapshot;
import kontiki.orchestrator.scheduler.model.PodInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Nominates a node for the preemptor and deletes the victims. If one deletion fails, the others
 * still proceed; the preemptor's next scheduling attempt sees the result.
 */
final class PreemptionExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(PreemptionExecutor.class);

  private final Resource<Pod> pods;
  private final SchedulerCache cache;
  private final SchedulerPodStatusUpdater statusUpdater;
  private final Events events;

  PreemptionExecutor(
      Resource<Pod> pods,
      SchedulerCache cache,
      SchedulerPodStatusUpdater statusUpdater,
      Events events) {
    this.pods = pods;
    this.cache = cache;
    this.statusUpdater = statusUpdater;
    this.events = events;
  }

  /** Nominates the node and clears lower-priority nominations. Runs on the scheduling thread. */
  void nominate(PodInfo pod, ScheduleResult.Preempting plan) {
    for (ClusterSnapshot.Nomination other : cache.nominations()) {
      if (other.node().equals(plan.node()) && other.pod().priority() < pod.priority()) {
        cache.clearNomination(other.pod().key());
      }
    }
    cache.nominate(pod, plan.node());
  }

  /** Deletes the victims. Blocks on API requests. */
  void deleteVictims(PodInfo pod, ScheduleResult.Preempting plan) {
    for (PodInfo victim : plan.victims()) {
      if (victim.terminating()) {
        continue;
      }
      try {
        statusUpdater.markPreempted(victim.pod());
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
