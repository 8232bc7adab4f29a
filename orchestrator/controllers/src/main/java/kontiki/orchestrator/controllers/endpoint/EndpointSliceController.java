package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the EndpointSlices of each Service with a selector. Level-triggered by Service key. If
 * the selector is removed, the slices remain and the user manages them from then on.
 */
public final class EndpointSliceController implements Controller {
  private final Store<Service> services;
  private final Store<Pod> pods;
  private final Store<Node> nodes;
  private final SliceKeeper slices;
  private final Events events;
  private final WorkLoop<String> loop;

  public EndpointSliceController(ControllerContext context) {
    this.services = context.cluster().services.store();
    this.pods = context.cluster().pods.store();
    this.nodes = context.cluster().nodes.store();
    this.events = context.events().apply("endpoint-slice-controller");
    WorkQueue<String> queue = new WorkQueue<>(context.clock());
    this.loop = context.loop("endpointslice", context.cluster().services, queue, this::reconcile);
    new ServiceQueue(context.cluster(), queue);
    this.slices = new SliceKeeper(context, SlicePlan.CONTROLLER, queue);
    context.cluster().nodes.handler(new NodeHandler());
  }

  /** Endpoints carry their node's zone, and topology hints depend on the zones of all nodes. */
  private final class NodeHandler implements ResourceHandler<Node> {
    @Override
    public void added(Node node) {
      enqueue(Hints::areWanted);
    }

    @Override
    public void updated(Node old, Node node) {
      if (!ZoneShares.zone(old).equals(ZoneShares.zone(node))) {
        enqueue(Backend::isSelecting);
      } else if (!ZoneShares.weight(old).equals(ZoneShares.weight(node))) {
        enqueue(Hints::areWanted);
      }
    }

    @Override
    public void deleted(Node node) {
      enqueue(Hints::areWanted);
    }

    private void enqueue(Predicate<Service> concerned) {
      services.list().stream().filter(concerned).map(Store::key).forEach(loop.queue()::add);
    }
  }

  @Override
  public String name() {
    return "endpointslice";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<Service> found = services.get(key);
    if (found.isEmpty()) {
      slices.forget(key);
      slices.of(key).forEach(slices::delete);
      return null;
    }
    Service service = found.get();
    boolean waits = !slices.isUpToDate(key) || service.getMetadata().getDeletionTimestamp() != null;
    if (!Backend.isSelecting(service) || waits) {
      return null;
    }
    List<Pod> candidates = pods.inNamespace(Store.namespaceOf(key));
    if (Backend.isOverLimit(service, candidates)) {
      events.warning(
          service,
          "TooManyPorts",
          "Some pods get no traffic: the EndpointSlices would have more than "
              + Backend.MAX_SLICE_ENTRIES
              + " ports and labels in total. Use fewer ports or labels.");
    }
    slices.apply(
        key,
        SlicePlan.decide(
            service, candidates, slices.of(key), nodes::get, () -> ZoneShares.of(nodes.list())));
    return null;
  }
}
