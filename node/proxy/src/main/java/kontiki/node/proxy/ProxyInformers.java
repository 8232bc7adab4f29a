package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import kontiki.node.proxy.ProxySyncLoop.Stage;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.EndpointSliceTrimmer;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;

/**
 * Watches Services, EndpointSlices and Nodes, and tells the sync loop which stages a change
 * affects. Most Node updates affect none. Thread-safe.
 */
final class ProxyInformers implements AutoCloseable {
  private static final String BY_SERVICE = "service";

  private final String node;
  private final ProxySyncLoop loop;
  private final Informer<Service> services;
  private final Informer<EndpointSlice> slices;
  private final Informer<Node> nodes;
  private final AtomicBoolean networkDirty = new AtomicBoolean(true);

  ProxyInformers(
      ApiClient api, String node, ProxySyncLoop loop, Events events, ProxySyncMetrics metrics) {
    this.node = node;
    this.loop = loop;
    services = Informer.of(api.resource(Service.class).trimmed()).withinProcessBudget(events);
    slices =
        Informer.of(api.resource(EndpointSlice.class))
            .transform(EndpointSliceTrimmer::trim)
            .withinProcessBudget(events)
            .index(BY_SERVICE, ProxyObjectReader::serviceKeys);
    nodes = Informer.of(api.resource(Node.class).trimmed()).transform(ProxyNodeTrimmer::trim);
    // The metrics come first, so that the sync for a change finds it recorded.
    services
        .handler(metrics.serviceHandler())
        .handler(onChange(one -> one, this::serviceChanged))
        .start();
    slices
        .handler(metrics.sliceHandler())
        .handler(onChange(one -> one, this::sliceChanged))
        .start();
    nodes
        .handler(onChange(NodeNetworkConflictResolver::claims, _ -> networkChanged()))
        .handler(
            onChange(ProxyExternalIpValidator::allowedNamespaces, _ -> loop.markDirty(Stage.RULES)))
        .handler(onChange(ProxyObjectReader::zone, one -> notifyIfLocalNode(one, Stage.RULES)))
        .handler(
            onChange(LoadBalancerAnnouncements::isEligible, _ -> loop.markDirty(Stage.BALANCERS)))
        .start();
  }

  /** Reports added and deleted objects, and both versions if the extracted field has changed. */
  private static <T> ResourceHandler<T> onChange(Function<T, Object> field, Consumer<T> changed) {
    return ResourceHandler.of(
        changed,
        (old, object) -> {
          if (!field.apply(old).equals(field.apply(object))) {
            changed.accept(old);
            changed.accept(object);
          }
        },
        changed);
  }

  private void serviceChanged(Service service) {
    serviceChanged(isLoadBalancer(service));
    if (isLoadBalancer(service)) {
      // A node may claim the same IP as the load balancer.
      networkDirty.set(true);
      loop.markDirty(Stage.NETWORK);
    }
  }

  private void sliceChanged(EndpointSlice slice) {
    for (String key : ProxyObjectReader.serviceKeys(slice)) {
      serviceChanged(services.store().get(key).filter(ProxyInformers::isLoadBalancer).isPresent());
    }
  }

  private void serviceChanged(boolean isLoadBalancer) {
    loop.markDirty(Stage.RULES, Stage.DNS);
    if (isLoadBalancer) {
      loop.markDirty(Stage.BALANCERS);
    }
  }

  private void networkChanged() {
    networkDirty.set(true);
    loop.markDirty(Stage.RULES, Stage.POLICIES, Stage.NETWORK, Stage.BALANCERS);
  }

  private void notifyIfLocalNode(Node one, Stage part) {
    if (one.getMetadata().getName().equals(node)) {
      loop.markDirty(part);
    }
  }

  static boolean isLoadBalancer(Service service) {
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

  List<EndpointSlice> slicesOf(List<Service> selected) {
    return selected.stream()
        .flatMap(one -> slices.store().byIndex(BY_SERVICE, Store.key(one)).stream())
        .toList();
  }

  List<Node> nodes() {
    return nodes.store().list();
  }

  Optional<Node> localNode() {
    return node(node);
  }

  Optional<Node> node(String name) {
    return nodes.store().get(name);
  }

  /** Returns whether node addresses must be validated again, and clears the flag. */
  boolean takeNetworkChange() {
    return networkDirty.getAndSet(false);
  }

  @Override
  public void close() {
    informers().forEach(Informer::close);
  }
}
