package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Endpoints;
import io.fabric8.kubernetes.api.model.EndpointsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.FailureEvents;
import kontiki.orchestrator.controllers.OptionalFields;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/** Maintains the Endpoints of each Service with a selector. Level-triggered by Service key. */
public final class EndpointsController extends Controller {
  private final Resource<Endpoints> endpoints = client.resource(Endpoints.class);
  private final Store<Endpoints> endpointStore = cluster.endpoints.store();
  private final Store<Service> services = cluster.services.store();
  private final Store<Pod> pods = cluster.pods.store();

  /** The UIDs of the Endpoints that existed when their Service was deleted, by key. */
  private final Map<String, String> leftovers = new ConcurrentHashMap<>();

  private final Events events = eventRecorder("endpoint-controller");

  public EndpointsController(ControllerContext context) {
    super("endpoint", context);
    addLoop(cluster.services, this::reconcile);
    cluster.services.handler(
        ResourceHandler.onDelete(service ->
            endpointStore
                .get(Store.key(service))
                .ifPresent(old -> leftovers.put(Store.key(old), old.getMetadata().getUid()))));
    cluster.endpoints.handler(ResourceHandler.onDelete(old -> leftovers.remove(Store.key(old))));
    new ServiceEnqueuer(cluster, queue);
    enqueueChanges(cluster.endpoints);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Service> found = services.get(key);
    Optional<Endpoints> existing = endpointStore.get(key);
    if (found.isEmpty()) {
      existing
          .filter(old -> isManaged(old) || old.getMetadata().getUid().equals(leftovers.get(key)))
          .ifPresent(old -> ApiCalls.delete(endpoints, old));
      return null;
    }
    Service service = found.get();
    if (!EndpointPod.hasSelector(service)) {
      return null;
    }
    EndpointsPlan plan = EndpointsPlan.of(service, pods.inNamespace(Store.namespaceOf(key)));
    Map<String, String> labels = EndpointsPlan.labels(service);
    Map<String, String> annotations =
        plan.annotations(existing.map(OptionalFields::annotations).orElse(Map.of()));
    boolean same =
        existing
            .filter(e ->
                plan.subsets().equals(e.getSubsets()) && labels.equals(LabelSelectors.labels(e)))
            .filter(e -> annotations.equals(OptionalFields.annotations(e)))
            .isPresent();
    if (!same) {
      write(service, existing, labels, annotations, plan.subsets());
    }
    return null;
  }

  private void write(
      Service service,
      Optional<Endpoints> existing,
      Map<String, String> labels,
      Map<String, String> annotations,
      List<EndpointSubset> subsets) {
    EndpointsBuilder builder = existing.map(EndpointsBuilder::new).orElseGet(EndpointsBuilder::new);
    Endpoints desired =
        builder
            .editOrNewMetadata()
            .withName(service.getMetadata().getName())
            .withNamespace(service.getMetadata().getNamespace())
            .withLabels(labels)
            .withAnnotations(annotations)
            .endMetadata()
            .withSubsets(subsets)
            .build();
    try {
      if (existing.isPresent()) {
        endpoints.update(desired);
      } else {
        endpoints.create(desired);
      }
    } catch (ApiException e) {
      // AlreadyExists means that the cache is stale. The watch event will requeue the key.
      if (e.isNamespaceTerminating() || e.isAlreadyExists()) {
        return;
      }
      if (existing.isPresent()) {
        FailureEvents.warn(
            events,
            desired,
            "FailedToUpdateEndpoint",
            "Failed to update endpoint %s: %s".formatted(Store.key(service), e.getMessage()),
            e);
      } else {
        FailureEvents.warn(
            events,
            desired,
            "FailedToCreateEndpoint",
            "Failed to create endpoint for service %s: %s"
                .formatted(Store.key(service), e.getMessage()),
            e);
      }
      throw e;
    }
  }

  /**
   * Returns whether this controller created the object. Endpoints that a user created ahead of
   * their Service must be kept.
   */
  private static boolean isManaged(Endpoints endpoints) {
    return "endpoint-controller"
        .equals(LabelSelectors.labels(endpoints).get("endpoints.kubernetes.io/managed-by"));
  }
}
