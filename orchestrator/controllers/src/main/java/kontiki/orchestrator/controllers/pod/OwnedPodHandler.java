package kontiki.orchestrator.controllers.pod;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import java.util.function.Function;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles pod events for a controller that owns pods. Enqueues the pod's owner, or every object
 * that could adopt an orphan, and updates the expectations. A terminating pod counts as deleted.
 */
public final class OwnedPodHandler<T extends HasMetadata> implements ResourceHandler<Pod> {
  private final String kind;
  private final String apiVersion;
  private final Store<T> owners;
  private final Function<T, @Nullable LabelSelector> selector;
  private final ControllerExpectations expectations;
  private final WorkQueue<String> queue;

  public OwnedPodHandler(
      Class<T> type,
      Store<T> owners,
      Function<T, @Nullable LabelSelector> selector,
      ControllerExpectations expectations,
      WorkQueue<String> queue) {
    this.kind = HasMetadata.getKind(type);
    this.apiVersion = HasMetadata.getApiVersion(type);
    this.owners = owners;
    this.selector = selector;
    this.expectations = expectations;
    this.queue = queue;
  }

  @Override
  public void added(Pod pod) {
    ownerKey(pod).ifPresent(expectations::creationObserved);
    if (Pods.isTerminating(pod)) {
      deleted(pod);
      return;
    }
    enqueue(pod);
  }

  @Override
  public void updated(Pod old, Pod pod) {
    if (Pods.isTerminating(pod) && !Pods.isTerminating(old)) {
      deleted(pod);
      return;
    }
    ownerKey(old).ifPresent(queue::add);
    enqueue(pod);
  }

  @Override
  public void deleted(Pod pod) {
    ownerKey(pod)
        .ifPresent(key -> {
          expectations.deletionObserved(key, Store.key(pod));
          queue.add(key);
        });
  }

  private void enqueue(Pod pod) {
    if (Owners.controllerOf(pod).isPresent()) {
      ownerKey(pod).ifPresent(queue::add);
      return;
    }
    for (T candidate : owners.inNamespace(pod.getMetadata().getNamespace())) {
      if (LabelSelectors.matches(selector.apply(candidate), pod)) {
        queue.add(Store.key(candidate));
      }
    }
  }

  /** Returns the key of the pod's controller, whether or not that object is cached yet. */
  private Optional<String> ownerKey(Pod pod) {
    return Owners.controllerOf(pod)
        .filter(owner -> owner.getKind().equals(kind) && owner.getApiVersion().equals(apiVersion))
        .map(owner -> Store.key(pod.getMetadata().getNamespace(), owner.getName()));
  }
}
