package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.FailureEvents;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the EndpointSlices of each Service with a selector. Level-triggered by Service key. If
 * the selector is removed, the slices remain and the user manages them from then on.
 */
public final class EndpointSliceController extends Controller {
  private final Store<Service> services = cluster.services.store();
  private final Store<Pod> pods = cluster.pods.store();
  private final Store<Node> nodes = cluster.nodes.store();
  private final EndpointSliceReconciler slices;
  private final Events events = eventRecorder("endpoint-slice-controller");

  public EndpointSliceController(ControllerContext context) {
    super("endpointslice", context);
    addLoop(cluster.services, this::reconcile);
    new ServiceEnqueuer(cluster, queue);
    this.slices = new EndpointSliceReconciler(context, EndpointSlicePlan.CONTROLLER, queue);
    cluster.nodes.handler(
        ResourceHandler.of(this::nodeAddedOrDeleted, this::nodeUpdated, this::nodeAddedOrDeleted));
  }

  /** Topology hints depend on the zones of all nodes. */
  private void nodeAddedOrDeleted(Node node) {
    enqueueAll(TopologyHints::isEnabled);
  }

  /** Endpoints carry their node's zone. */
  private void nodeUpdated(Node old, Node node) {
    if (!ZoneCpuDistribution.zone(old).equals(ZoneCpuDistribution.zone(node))) {
      enqueueAll(EndpointPod::hasSelector);
    } else if (!ZoneCpuDistribution.weight(old).equals(ZoneCpuDistribution.weight(node))) {
      enqueueAll(TopologyHints::isEnabled);
    }
  }

  private void enqueueAll(Predicate<Service> affected) {
    services.list().stream().filter(affected).forEach(this::enqueue);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Service> found = services.get(key);
    if (found.isEmpty()) {
      slices.forget(key);
      // Slices that were orphaned on purpose stay.
      slices.forService(key).stream()
          .filter(slice -> Owners.controllerOf(slice).isPresent())
          .forEach(slices::delete);
      return null;
    }
    Service service = found.get();
    if (!EndpointPod.hasSelector(service) || !slices.isUpToDate(key)) {
      return null;
    }
    List<Pod> candidates = pods.inNamespace(Store.namespaceOf(key));
    if (EndpointPod.isOverLimit(service, candidates)) {
      events.warning(
          service,
          "TooManyPorts",
          "Some pods get no traffic: the EndpointSlices would have more than "
              + EndpointPod.MAX_SLICE_ENTRIES
              + " ports and labels in total. Use fewer ports or labels.");
    }
    List<EndpointSlice> existing = slices.forService(key);
    EndpointSlicePlan plan =
        EndpointSlicePlan.decide(
            service, candidates, existing, nodes::get, () -> ZoneCpuDistribution.of(nodes.list()));
    if (TopologyHints.areMissing(service, plan)) {
      events.warning(
          service,
          "TopologyAwareHintsDisabled",
          "Traffic goes to all zones: a node or endpoint has no zone, or the endpoints cannot be"
              + " divided evenly enough.");
    }
    try {
      slices.apply(
          key,
          EndpointTriggerTimes.annotate(
              plan, service, existing, name -> pods.get(Store.namespaceOf(key) + "/" + name)));
    } catch (ApiException e) {
      String message =
          "Error updating Endpoint Slices for Service %s: %s".formatted(key, e.getMessage());
      FailureEvents.warn(events, service, "FailedToUpdateEndpointSlices", message, e);
      throw e;
    }
    return null;
  }
}
