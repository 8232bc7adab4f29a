package kontiki.orchestrator.scheduler;

import io.fabric8.kubernetes.api.model.Binding;
import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.scheduler.SchedulerMetrics.Result;
import kontiki.orchestrator.scheduler.dra.ClaimBinder;
import kontiki.orchestrator.scheduler.extender.ExtenderException;
import kontiki.orchestrator.scheduler.extender.Extenders;
import kontiki.orchestrator.scheduler.model.NodeInfo;
import kontiki.orchestrator.scheduler.model.PodInfo;
import kontiki.orchestrator.scheduler.plugin.ClusterEvent;
import kontiki.orchestrator.scheduler.plugin.DynamicResources;
import kontiki.orchestrator.scheduler.plugin.SchedulerPodVolumeClaims;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests that follow a scheduling decision, in the background. The pod stays in flight
 * in the queue until they are done, so it has one such task at a time. Only the scheduling thread
 * may call it.
 */
final class PodBinder {
  /** The maximum number of concurrent bindings. At the limit, scheduling blocks. */
  private static final int MAX_BINDINGS = 64;

  private static final Logger LOG = LoggerFactory.getLogger(PodBinder.class);

  private final Resource<Pod> pods;
  private final VolumeBinder volumeBinder;
  private final SchedulerInformers informers;
  private final SchedulerPodStatusUpdater statusUpdater;
  private final Events events;
  private final Executor executor;
  private final Extenders extenders;
  private final Semaphore bindings = new Semaphore(MAX_BINDINGS);

  PodBinder(
      ApiClient client,
      SchedulerInformers informers,
      SchedulerPodStatusUpdater statusUpdater,
      Events events,
      Executor executor,
      Extenders extenders) {
    this.extenders = extenders;
    this.pods = client.resource(Pod.class);
    this.volumeBinder = new VolumeBinder(client);
    this.informers = informers;
    this.statusUpdater = statusUpdater;
    this.events = events;
    this.executor = executor;
  }

  private void submit(Runnable task) throws InterruptedException {
    bindings.acquire();
    executor.execute(() -> {
      try {
        task.run();
      } finally {
        bindings.release();
      }
    });
  }

  /** Assumes the pod on the node, writes its ResourceClaims and binds it. */
  void bind(PodInfo pod, String node, Runnable writeClaims, SchedulerMetrics.Attempt attempt)
      throws InterruptedException {
    informers.cache().assume(pod, node);
    submit(() -> {
      if (tryWrite(pod, DynamicResources.NAME, writeClaims)) {
        attempt.finish(sendBinding(pod, node));
      } else {
        attempt.finish(Result.ERROR);
        informers.forget(pod);
        informers.queue().requeueAfterError(pod.key());
      }
    });
  }

  /**
   * Nominates the node to hold the pod's resources. The pod is retried when its PVCs are bound and
   * its devices are ready.
   */
  void prepare(
      PodInfo pod,
      NodeInfo node,
      SchedulerPodVolumeClaims volumes,
      ClaimBinder.Reservation devices,
      SchedulerMetrics.Attempt attempt)
      throws InterruptedException {
    informers.cache().reserve(pod, node.name());
    submit(() -> {
      boolean written =
          tryWrite(pod, DynamicResources.NAME, devices.write())
              && (volumes.isFullyBound()
                  || tryWrite(
                      pod,
                      "VolumeBinding",
                      () ->
                          attempt.timeVolumeBinding(
                              () -> volumeBinder.reserve(volumes, node.node()))));
      if (!written) {
        attempt.finish(Result.ERROR);
        informers.queue().requeueAfterError(pod.key());
        return;
      }
      statusUpdater.nominate(pod.pod(), node.name());
      if (devices.bindingWait().isPresent()) {
        events.normal(
            pod.pod(),
            "BindingConditionsPending",
            "waiting for binding conditions for device on node " + node.name());
      }
      informers
          .queue()
          .markNominated(
              pod.key(),
              new QueueingHints(Set.of(ClusterEvent.STORAGE), List.of()),
              devices.bindingWait().orElse(SchedulingQueue.MAX_UNSCHEDULABLE_TIME));
    });
  }

  /** Frees the ResourceClaims of an unschedulable pod, and retries it with backoff. */
  void release(PodInfo pod, Runnable releaseClaims) throws InterruptedException {
    submit(() -> {
      tryWrite(pod, DynamicResources.NAME, releaseClaims);
      informers.queue().requeueAfterError(pod.key());
    });
  }

  private boolean tryWrite(PodInfo pod, String plugin, Runnable requests) {
    try {
      requests.run();
      return true;
    } catch (ApiException e) {
      LOG.info("pod={} plugin={} event=not-reserved error={}", pod.key(), plugin, e.getMessage());
      if (!e.isConflict()) {
        events.warning(
            pod.pod(),
            "FailedScheduling",
            "running PreBind plugin \"" + plugin + "\": " + e.getMessage());
      }
    } catch (RuntimeException e) {
      LOG.error("pod={} event=defect", pod.key(), e);
    }
    return false;
  }

  private Result sendBinding(PodInfo pod, String node) {
    Binding binding =
        new BindingBuilder()
            .withNewMetadata()
            .withName(pod.pod().getMetadata().getName())
            .withNamespace(pod.namespace())
            .withUid(pod.pod().getMetadata().getUid())
            .endMetadata()
            .withNewTarget()
            .withApiVersion("v1")
            .withKind("Node")
            .withName(node)
            .endTarget()
            .build();
    try {
      if (!extenders.bind(pod, node)) {
        pods.inNamespace(pod.namespace())
            .subresource("POST", pod.pod().getMetadata().getName(), "binding", binding);
      }
      informers.queue().delete(pod.key());
      events.normal(pod.pod(), "Scheduled", "Successfully assigned " + pod.key() + " to " + node);
      LOG.debug("pod={} event=bound node={}", pod.key(), node);
      return Result.SCHEDULED;
    } catch (ExtenderException e) {
      // The extender may have bound the pod anyway, so it stays assumed until the next attempt
      // checks.
      events.warning(pod.pod(), "FailedScheduling", "binding rejected: " + e.getMessage());
      informers.queue().requeueAfterError(pod.key());
    } catch (ApiException e) {
      if (e.code() == 0 || e.code() >= 500) {
        // The result is unknown, so the pod stays assumed until the next attempt checks it.
        LOG.info("pod={} event=binding-unknown node={} error={}", pod.key(), node, e.getMessage());
        informers.queue().requeueAfterError(pod.key());
        return Result.ERROR;
      }
      informers.forget(pod);
      if (e.isNotFound()) {
        informers.queue().delete(pod.key());
        return Result.ERROR;
      }
      LOG.warn("pod={} event=binding-failed node={} error={}", pod.key(), node, e.getMessage());
      events.warning(pod.pod(), "FailedScheduling", "binding rejected: " + e.getMessage());
      informers.queue().requeueAfterError(pod.key());
    } catch (RuntimeException e) {
      LOG.error("pod={} event=defect", pod.key(), e);
      informers.forget(pod);
      informers.queue().requeueAfterError(pod.key());
    }
    return Result.ERROR;
  }
}
