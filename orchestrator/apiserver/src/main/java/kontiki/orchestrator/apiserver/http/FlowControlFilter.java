package kontiki.orchestrator.apiserver.http;

import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.apiserver.authorization.AuthorizationAttributes;
import kontiki.orchestrator.apiserver.fairness.FlowControl;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Flow;
import kontiki.orchestrator.apiserver.fairness.FlowControl.Permit;
import kontiki.orchestrator.apiserver.fairness.WatchTracker;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.Scope;
import kontiki.orchestrator.apiserver.fairness.WatchTracker.WorkEstimate;
import kontiki.orchestrator.apiserver.health.ExcludedLatency;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import org.jspecify.annotations.Nullable;

/** Applies API Priority and Fairness: estimates a request's work and awaits seats. Thread-safe. */
public final class FlowControlFilter {
  /** A list takes one seat for this many scanned objects, as in Kubernetes. */
  static final int OBJECTS_PER_SEAT = 100;

  static final int SEATS_MAX = 10;

  /** A request that waited this long for a thread indicates that others are waiting too. */
  private static final long BUSY_NANOS = 1_000_000;

  private final FlowControl control;
  private final ResourceRegistry registry;
  private final WatchTracker watchTracker = new WatchTracker();

  public FlowControlFilter(FlowControl control, ResourceRegistry registry) {
    this.control = control;
    this.registry = registry;
  }

  /** The seats and watch registration of a dispatched request, released on close. */
  record Reservation(Permit permit, Runnable cleanup) implements AutoCloseable {
    @Override
    public void close() {
      permit.close();
      cleanup.run();
    }
  }

  /**
   * Waits until the request is dispatched. A watch holds its seat until it has sent its initial
   * events; other long-running requests take no seat. A write holds extra seats for the time it
   * takes to notify watchers.
   */
  Reservation acquire(ApiRequest request, AuthorizationAttributes attributes)
      throws InterruptedException {
    Flow flow = control.flowOf(attributes);
    request.setFlowControlUids(flow.schemaUid(), flow.levelUid());
    RequestInfo info = request.info();
    if (info.isLongRunning() && !info.verb().equals("watch")) {
      return new Reservation(Permit.UNLIMITED, () -> {});
    }
    Permit permit = awaitSeats(flow, estimateWork(request));
    request.onInitialized(permit::close);
    yieldIfBusy(request);
    if (!info.verb().equals("watch")) {
      return new Reservation(permit, () -> {});
    }
    Scope watched = watchScope(request);
    watchTracker.register(watched);
    return new Reservation(permit, () -> watchTracker.unregister(watched));
  }

  private static Permit awaitSeats(Flow flow, WorkEstimate work) throws InterruptedException {
    long startNanos = System.nanoTime();
    try {
      return flow.acquire(work);
    } finally {
      ExcludedLatency.addSince(startNanos);
    }
  }

  private WorkEstimate estimateWork(ApiRequest request) {
    RequestInfo info = request.info();
    return switch (info.verb()) {
      case "list" -> new WorkEstimate(listSeats(request), 0);
      case "create", "update", "patch", "delete" ->
          info.resourceRequest() && !info.subresource().equals("token")
              ? watchTracker.estimateWork(scope(info, info.name()))
              : new WorkEstimate(1, 0);
      default -> new WorkEstimate(1, 0);
    };
  }

  private static Scope scope(RequestInfo info, String name) {
    return new Scope(info.group(), info.resource(), info.namespace(), name);
  }

  /**
   * Returns the scope of a watch. A watch with a selector on other fields, such as a kubelet's pod
   * watch, sees few writes and is counted for none.
   */
  private static Scope watchScope(ApiRequest request) {
    RequestInfo info = request.info();
    String selected = info.name().isEmpty() ? request.query().get("fieldSelector") : info.name();
    return scope(info, selected);
  }

  /**
   * Virtual threads run until they block. When the CPUs are saturated, later requests have not even
   * asked for a seat yet, so arrival order would override fairness. Yielding lets them reach the
   * queues.
   */
  private static void yieldIfBusy(ApiRequest request) {
    if (System.nanoTime() - request.exchange().arrivedNanos() > BUSY_NANOS) {
      Thread.yield();
    }
  }

  private int listSeats(ApiRequest request) {
    Long limit = request.query().number("limit");
    boolean hasSelector =
        request.query().has("labelSelector") || request.query().has("fieldSelector");
    if (!hasSelector && limit != null && limit > 0 && limit <= OBJECTS_PER_SEAT) {
      return 1;
    }
    int objects = objectCount(request.info());
    long scanned = hasSelector || limit == null || limit == 0 ? objects : Math.min(limit, objects);
    return Math.clamp(Math.ceilDiv(scanned, OBJECTS_PER_SEAT), 1, SEATS_MAX);
  }

  private int objectCount(RequestInfo info) {
    @Nullable ResourceType type =
        registry.catalog().byPlural(info.group(), info.version(), info.resource());
    return type == null || !registry.isStored(type) ? 0 : registry.resource(type).cache().size();
  }
}
