package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.ControllerExpectations;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * Manages the EndpointSlices of one controller, identified by label. Finds a Service's slices,
 * applies a plan to them, and enqueues the Service when one of them changes.
 */
final class EndpointSliceReconciler {
  /** Index of slices by Service key. */
  private static final String BY_SERVICE = "service";

  private final String managedBy;
  private final Resource<EndpointSlice> slices;
  private final Store<EndpointSlice> store;
  private final ControllerExpectations expectations;
  private final WorkQueue<String> queue;

  /** {@code managedBy} is the slices' {@code endpointslice.kubernetes.io/managed-by} label. */
  EndpointSliceReconciler(ControllerContext context, String managedBy, WorkQueue<String> queue) {
    this.managedBy = managedBy;
    this.slices = context.client().resource(EndpointSlice.class);
    this.expectations = new ControllerExpectations(context.clock());
    this.queue = queue;
    context
        .cluster()
        .endpointSlices
        .index(BY_SERVICE, slice -> List.of(serviceOf(slice)))
        .handler(new SliceHandler());
    this.store = context.cluster().endpointSlices.store();
  }

  private static String serviceOf(EndpointSlice slice) {
    String name = LabelSelectors.labels(slice).get(EndpointSlicePlan.SERVICE_NAME);
    return Store.key(slice.getMetadata().getNamespace(), name == null ? "" : name);
  }

  private boolean isManaged(EndpointSlice slice) {
    return managedBy.equals(LabelSelectors.labels(slice).get(EndpointSlicePlan.MANAGED_BY));
  }

  private final class SliceHandler implements ResourceHandler<EndpointSlice> {
    @Override
    public void added(EndpointSlice slice) {
      if (isManaged(slice)) {
        expectations.creationObserved(serviceOf(slice));
        queue.add(serviceOf(slice));
      }
    }

    @Override
    public void updated(EndpointSlice old, EndpointSlice slice) {
      if (slice.isMarkedForDeletion()) {
        deleted(slice);
      }
      if (isManaged(old) || isManaged(slice)) {
        queue.add(serviceOf(old));
        queue.add(serviceOf(slice));
      }
    }

    @Override
    public void deleted(EndpointSlice slice) {
      if (isManaged(slice)) {
        expectations.deletionObserved(serviceOf(slice), Store.key(slice));
        queue.add(serviceOf(slice));
      }
    }
  }

  /** Returns the cached slices of a Service, without those that a finalizer keeps. */
  List<EndpointSlice> forService(String service) {
    return store.byIndex(BY_SERVICE, service).stream()
        .filter(slice -> isManaged(slice) && !slice.isMarkedForDeletion())
        .toList();
  }

  /** Returns whether the cache reflects all creations and deletions for a Service. */
  boolean isUpToDate(String service) {
    return expectations.isSatisfied(service);
  }

  void forget(String service) {
    expectations.forget(service);
  }

  void apply(String service, EndpointSlicePlan decided) {
    EndpointSlicePlan plan = decided.reusingSlices();
    expectations.expect(
        service, plan.create().size(), plan.delete().stream().map(Store::key).toList());
    for (EndpointSlice slice : plan.create()) {
      create(service, slice);
    }
    try {
      plan.update().forEach(slices::update);
      plan.delete().forEach(this::delete);
    } catch (ApiException e) {
      // The retry must not wait for deletions that were never made.
      plan.delete().forEach(slice -> expectations.deletionObserved(service, Store.key(slice)));
      throw e;
    }
  }

  private void create(String service, EndpointSlice slice) {
    try {
      slices.create(slice);
    } catch (ApiException e) {
      expectations.forget(service);
      if (!e.isNamespaceTerminating()) {
        throw e;
      }
    }
  }

  void delete(EndpointSlice slice) {
    if (!ApiCalls.delete(slices, slice)) {
      expectations.deletionObserved(serviceOf(slice), Store.key(slice));
    }
  }
}
