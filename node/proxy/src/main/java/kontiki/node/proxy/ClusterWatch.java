package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.node.proxy.ProxyLoop.Part;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;

/**
 * Watches Services, EndpointSlices and Nodes, and tells the sync loop which stages a change
 * affects. Most Node updates affect none. Thread-safe.
 */
final class ClusterWatch implements AutoCloseable {
  private static final String BY_SERVICE = "service";

  private final String node;
  private final ProxyLoop loop;
  private final Informer<Service> services;
  private final Informer<EndpointSlice> slices;
  private final Informer<Node> nodes;
  private final AtomicBoolean hasOtherNetworks = new AtomicBoolean(true);

  ClusterWatch(ApiClient api, String node, ProxyLoop loop, Events events) {
    this.node = node;
    this.loop = loop;
    services = Informer.of(api.resource(Service.class)).withinProcessBudget(events);
    slices =
        Informer.of(api.resource(EndpointSlice.class))
            .withinProcessBudget(events)
            .index(BY_SERVICE, ClusterView::serviceOf);
    nodes = Informer.of(api.resource(Node.class));
    services.handler(new Aspect<Service>(one -> one, this::serviceChanged)).start();
    slices.handler(new Aspect<EndpointSlice>(one -> one, this::sliceChanged)).start();
    nodes
        .handler(new Aspect<Node>(NodeNetworks::claims, _ -> networkChanged()))
        .handler(new Aspect<Node>(ServiceAddresses::consent, _ -> loop.changed(Part.RULES)))
        .handler(new Aspect<Node>(ClusterView::zone, one -> ifOwn(one, Part.RULES)))
        .handler(new Aspect<Node>(Announcements::isAble, _ -> loop.changed(Part.BALANCERS)))
        .start();
  }

  /**
   * Reports added and deleted objects, and both versions of an object whose extracted field has
   * changed.
   */
  private record Aspect<T>(Function<T, Object> of, Consumer<T> changed)
      implements ResourceHandler<T> {
    @Override
    public void added(T object) {
      changed.accept(object);
    }

    @Override
    public void updated(T old, T object) {
      if (!of.apply(old).equals(of.apply(object))) {
        changed.accept(old);
        changed.accept(object);
      }
    }

    @Override
    public void deleted(T object) {
      changed.accept(object);
    }
  }

  private void serviceChanged(Service service) {
    serviceChanged(isBalanced(service));
    if (isBalanced(service)) {
      // A node may claim the same IP as the load balancer.
      hasOtherNetworks.set(true);
      loop.changed(Part.NETWORK);
    }
  }

  private void sliceChanged(EndpointSlice slice) {
    for (String key : ClusterView.serviceOf(slice)) {
      serviceChanged(services.store().get(key).filter(ClusterWatch::isBalanced).isPresent());
    }
  }

  private void serviceChanged(boolean isBalanced) {
    loop.changed(Part.RULES, Part.DNS);
    if (isBalanced) {
      loop.changed(Part.BALANCERS);
    }
  }

  private void networkChanged() {
    hasOtherNetworks.set(true);
    loop.changed(Part.RULES, Part.POLICIES, Part.NETWORK, Part.BALANCERS);
  }

  private void ifOwn(Node one, Part part) {
    if (one.getMetadata().getName().equals(node)) {
      loop.changed(part);
    }
  }

  static boolean isBalanced(Service service) {
    return service.getSpec() != null && "LoadBalancer".equals(service.getSpec().getType());
  }

  List<Informer<?>> informers() {
    return List.of(services, slices, nodes);
  }

  List<Service> services() {
    return services.store().list();
  }

  List<EndpointSlice> slices() {
    return slices.store().list();
  }

  List<EndpointSlice> slicesOf(List<Service> some) {
    return some.stream()
        .flatMap(one -> slices.store().byIndex(BY_SERVICE, Store.key(one)).stream())
        .toList();
  }

  List<Node> nodes() {
    return nodes.store().list();
  }

  Optional<Node> own() {
    return node(node);
  }

  Optional<Node> node(String name) {
    return nodes.store().get(name);
  }

  /** Returns whether node addresses must be validated again, and clears the flag. */
  boolean takeNetworkChange() {
    return hasOtherNetworks.getAndSet(false);
  }

  @Override
  public void close() {
    informers().forEach(Informer::close);
  }
}
