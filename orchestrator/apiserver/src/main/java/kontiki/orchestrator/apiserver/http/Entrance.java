package kontiki.orchestrator.apiserver.http;

import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.authorization.Attributes;
import kontiki.orchestrator.apiserver.fairness.FlowControl;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Flow;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Permit;
import kontiki.orchestrator.apiserver.fairness.Watches;
import kontiki.orchestrator.apiserver.fairness.Watches.Place;
import kontiki.orchestrator.apiserver.fairness.Watches.Work;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Applies API Priority and Fairness to each request: estimates its work and waits for seats.
 * Thread-safe.
 */
public final class Entrance {
  /** A list takes one seat for this many scanned objects, as in Kubernetes. */
  static final int OBJECTS_PER_SEAT = 100;

  static final int SEATS_MAX = 10;

  /** A request that waited this long for a thread indicates that others are waiting too. */
  private static final long BUSY_NANOS = 1_000_000;

  private final FlowControl control;
  private final ResourceRegistry registry;
  private final Watches watches = new Watches();

  public Entrance(FlowControl control, ResourceRegistry registry) {
    this.control = control;
    this.registry = registry;
  }

  /** The seats and watch registration of a dispatched request, released on close. */
  record Stay(Permit permit, Runnable end) implements AutoCloseable {
    @Override
    public void close() {
      permit.close();
      end.run();
    }
  }

  /**
   * Waits until the request is dispatched. A watch holds its seat until it has sent its initial
   * events; other long-running requests take no seat. A write holds extra seats for the time it
   * takes to notify watchers.
   */
  Stay enter(ApiRequest request, Attributes attributes) throws InterruptedException {
    Flow flow = control.flowOf(attributes);
    request.belongsTo(flow.schemaUid(), flow.levelUid());
    RequestInfo info = request.info();
    if (info.isLongRunning() && !info.verb().equals("watch")) {
      return new Stay(Permit.FREE, () -> {});
    }
    Permit permit = flow.enter(work(request));
    request.onSettled(permit::close);
    letOthersLineUp(request);
    if (!info.verb().equals("watch")) {
      return new Stay(permit, () -> {});
    }
    Place watched = watched(request);
    watches.begin(watched);
    return new Stay(permit, () -> watches.end(watched));
  }

  private Work work(ApiRequest request) {
    RequestInfo info = request.info();
    return switch (info.verb()) {
      case "list" -> new Work(seats(request), 0);
      case "create", "update", "patch", "delete" ->
          info.resourceRequest() && !info.subresource().equals("token")
              ? watches.workOf(place(info, info.name()))
              : new Work(1, 0);
      default -> new Work(1, 0);
    };
  }

  private static Place place(RequestInfo info, String name) {
    return new Place(info.group(), info.resource(), info.namespace(), name);
  }

  /**
   * Returns the scope of a watch. A watch with a selector on other fields, such as a kubelet's pod
   * watch, sees few writes and is counted for none.
   */
  private static Place watched(ApiRequest request) {
    RequestInfo info = request.info();
    String selected = info.name().isEmpty() ? request.query().get("fieldSelector") : info.name();
    return place(info, selected);
  }

  /**
   * Virtual threads run until they block. When the CPUs are saturated, later requests have not even
   * asked for a seat yet, so arrival order would override fairness. Yielding lets them reach the
   * queues.
   */
  private static void letOthersLineUp(ApiRequest request) {
    if (System.nanoTime() - request.exchange().arrivedNanos() > BUSY_NANOS) {
      Thread.yield();
    }
  }

  private int seats(ApiRequest request) {
    Long limit = request.query().number("limit");
    boolean selects = request.query().has("labelSelector") || request.query().has("fieldSelector");
    if (!selects && limit != null && limit > 0 && limit <= OBJECTS_PER_SEAT) {
      return 1;
    }
    int objects = count(request.info());
    long seen = selects || limit == null || limit == 0 ? objects : Math.min(limit, objects);
    return Math.clamp(Math.ceilDiv(seen, OBJECTS_PER_SEAT), 1, SEATS_MAX);
  }

  private int count(RequestInfo info) {
    @Nullable ResourceType type =
        registry.catalog().byPlural(info.group(), info.version(), info.resource());
    return type == null || !registry.isStored(type) ? 0 : registry.resource(type).cache().size();
  }
}
