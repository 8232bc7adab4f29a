package kontiki.orchestrator.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;

/**
 * The dependencies shared by all controllers.
 *
 * @param events creates the event recorder for a component, such as {@code replicaset-controller}
 * @param parallelizer creates and deletes the pods of one owner in parallel
 */
public record ControllerContext(
    ApiClient client,
    ControllerSharedInformers cluster,
    Function<String, Events> events,
    InstantSource clock,
    RandomGenerator random,
    ControllerApiCallBatch parallelizer) {

  /** Returns a copy that sends its requests with another client. */
  ControllerContext withClient(ApiClient other) {
    return new ControllerContext(other, cluster, events, clock, random, parallelizer);
  }

  /**
   * Creates a work loop keyed by the objects of an informer. An object that cannot be decoded, or
   * whose reconciliation hits a bug, gets a Warning event and is retried with backoff.
   */
  public <T extends HasMetadata> WorkLoop<String> loop(
      String name,
      Informer<T> informer,
      WorkQueue<String> queue,
      WorkLoop.Reconcile<String> reconcile) {
    FailureReportingReconciler<T> guarded =
        new FailureReportingReconciler<>(
            name, informer.store(), events.apply("controllermanager"), reconcile);
    informer.handler(ResourceHandler.ofUnreadable(object -> queue.add(object.key())));
    return new WorkLoop<>(name, queue, new QuotaRetries(cluster.resourceQuotas, queue, guarded));
  }
}
