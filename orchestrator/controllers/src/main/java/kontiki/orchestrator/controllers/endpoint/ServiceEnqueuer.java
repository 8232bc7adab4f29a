package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.Map;
import java.util.Objects;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ControllerSharedInformers;
import kontiki.orchestrator.objects.LabelSelectors;

/** Enqueues a Service when a change to it, or to a pod it selects, may affect its endpoints. */
final class ServiceEnqueuer {
  private final Store<Service> services;
  private final WorkQueue<String> queue;

  ServiceEnqueuer(ControllerSharedInformers cluster, WorkQueue<String> queue) {
    this.services = cluster.services.store();
    this.queue = queue;
    cluster.services.handler(ResourceHandler.each(service -> queue.add(Store.key(service))));
    cluster.pods.handler(ResourceHandler.of(this::enqueue, this::podUpdated, this::enqueue));
  }

  private void podUpdated(Pod old, Pod pod) {
    boolean relabelled = !LabelSelectors.labels(old).equals(LabelSelectors.labels(pod));
    if (relabelled) {
      enqueue(old);
    }
    if (relabelled || changed(old, pod)) {
      enqueue(pod);
    }
  }

  private static boolean changed(Pod old, Pod pod) {
    return Pods.isReady(old) != Pods.isReady(pod)
        || Pods.isFinished(old) != Pods.isFinished(pod)
        || Pods.isTerminating(old) != Pods.isTerminating(pod)
        || !Pods.nodeName(old).equals(Pods.nodeName(pod))
        || !Objects.equals(addresses(old), addresses(pod));
  }

  private static Object addresses(Pod pod) {
    return pod.getStatus() == null ? "" : pod.getStatus().getPodIPs() + pod.getStatus().getPodIP();
  }

  private void enqueue(Pod pod) {
    Map<String, String> labels = LabelSelectors.labels(pod);
    for (Service service : services.inNamespace(pod.getMetadata().getNamespace())) {
      if (EndpointPod.hasSelector(service)
          && LabelSelectors.matches(service.getSpec().getSelector(), labels)) {
        queue.add(Store.key(service));
      }
    }
  }
}
