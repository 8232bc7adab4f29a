package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.LabelSelectors;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.ControllerContext;
import kontiki.orchestrator.controllers.Expectations;

/**
 * Manages the EndpointSlices of one controller, identified by label. Finds a Service's slices,
 * applies a plan to them, and enqueues the Service when one of them changes.
 */
final class SliceKeeper {
  /** Index of slices by Service key. */
  private static final String BY_SERVICE = "service";

  private final String manager;
  private final Resource<EndpointSlice> slices;
  private final Store<EndpointSlice> store;
  private final Expectations expectations;
  private final WorkQueue<String> queue;

  /**
   * @param manager the value of the slices' {@code endpointslice.kubernetes.io/managed-by} label
   */
  SliceKeeper(ControllerContext context, String manager, WorkQueue<String> queue) {
    this.manager = manager;
    this.slices = context.client().resource(EndpointSlice.class);
    this.expectations = new Expectations(context.clock());
    this.queue = queue;
    context
        .cluster()
        .endpointSlices
        .index(BY_SERVICE, slice -> List.of(serviceOf(slice)))
        .handler(new SliceHandler());
    this.store = context.cluster().endpointSlices.store();
  }

  private static String serviceOf(EndpointSlice slice) {
    String name = LabelSelectors.labels(slice).get(SlicePlan.SERVICE_NAME);
    return Store.key(slice.getMetadata().getNamespace(), name == null ? "" : name);
  }

  private boolean isMine(EndpointSlice slice) {
    return manager.equals(LabelSelectors.labels(slice).get(SlicePlan.MANAGED_BY));
  }

  private final class SliceHandler implements ResourceHandler<EndpointSlice> {
    @Override
    public void added(EndpointSlice slice) {
      if (isMine(slice)) {
        expectations.created(serviceOf(slice));
        queue.add(serviceOf(slice));
      }
    }

    @Override
    public void updated(EndpointSlice old, EndpointSlice slice) {
      if (isMine(old) || isMine(slice)) {
        queue.add(serviceOf(old));
        queue.add(serviceOf(slice));
      }
    }

    @Override
    public void deleted(EndpointSlice slice) {
      if (isMine(slice)) {
        expectations.deleted(serviceOf(slice), Store.key(slice));
        queue.add(serviceOf(slice));
      }
    }
  }

  /** Returns the cached slices of a Service. */
  List<EndpointSlice> of(String service) {
    return store.byIndex(BY_SERVICE, service).stream().filter(this::isMine).toList();
  }

  /** Returns whether the cache reflects all creations and deletions for a Service. */
  boolean isUpToDate(String service) {
    return expectations.met(service);
  }

  void forget(String service) {
    expectations.forget(service);
  }

  void apply(String service, SlicePlan plan) {
    expectations.expect(
        service, plan.create().size(), plan.delete().stream().map(Store::key).toList());
    for (EndpointSlice slice : plan.create()) {
      create(service, slice);
    }
    plan.update().forEach(slices::update);
    plan.delete().forEach(this::delete);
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
    boolean there =
        slices
            .inNamespace(slice.getMetadata().getNamespace())
            .deleteIfPresent(
                slice.getMetadata().getName(), DeleteOptions.ofUid(slice.getMetadata().getUid()));
    if (!there) {
      expectations.deleted(serviceOf(slice), Store.key(slice));
    }
  }
}
