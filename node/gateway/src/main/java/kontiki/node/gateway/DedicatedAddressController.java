package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.route.IngressRequestRouter;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import org.jspecify.annotations.Nullable;

/**
 * Serves the Gateways that have a dedicated address. It listens on a free node port for each
 * Gateway port, and maintains the Service and the EndpointSlice that route there. Each Gateway is
 * reconciled independently. Thread-safe.
 */
final class DedicatedAddressController implements AutoCloseable {
  /** The routes and certificates of one Gateway port. */
  record Port(boolean isSecure, IngressRequestRouter router, SniCertificateSelector certificates) {}

  record DesiredGateway(Gateway gateway, SortedMap<Integer, Port> ports) {}

  record Stores(Store<Service> services, Store<EndpointSlice> slices) {}

  private record Socket(int port, boolean isSecure) {}

  private final ApiClient api;
  private final Store<Service> services;
  private final Store<EndpointSlice> slices;
  private final GatewayServices.Node node;
  private final Events events;
  private final WorkLoop<String> loop;
  private final Map<String, Map<Socket, InetSocketAddress>> sockets = new ConcurrentHashMap<>();
  private volatile Map<String, DesiredGateway> desired = Map.of();
  private volatile @Nullable GatewayServer server;
  private volatile GatewayServer.@Nullable DynamicConfig shared;

  DedicatedAddressController(
      ApiClient api, Stores stores, GatewayServices.Node node, Events events, InstantSource clock) {
    this.api = api;
    this.services = stores.services;
    this.slices = stores.slices;
    this.events = events;
    this.node = node;
    this.loop = new WorkLoop<>("gateway-addresses", new WorkQueue<>(clock), this::reconcile);
  }

  /** Starts opening ports on this server. They trust the same proxies as its shared ports. */
  void start(GatewayServer server, GatewayServer.DynamicConfig shared) {
    this.server = server;
    this.shared = shared;
    loop.start(1);
  }

  Optional<String> stuck() {
    return loop.stuck();
  }

  /** Replaces the set of Gateways to serve. */
  void serve(List<DesiredGateway> gateways) {
    Map<String, DesiredGateway> next = new HashMap<>();
    for (DesiredGateway one : gateways) {
      next.put(
          Store.key(one.gateway.getMetadata().getNamespace(), GatewayServices.name(one.gateway)),
          one);
    }
    desired = next;
    Stream.of(
            next.keySet().stream(),
            sockets.keySet().stream(),
            services.list().stream().filter(GatewayServices::isManaged).map(Store::key))
        .flatMap(keys -> keys)
        .filter(key -> loop.queue().failures(key) == 0)
        .forEach(loop.queue()::add);
  }

  private @Nullable Duration reconcile(String key) {
    DesiredGateway gateway = desired.get(key);
    try {
      reconcile(key, gateway);
      return null;
    } catch (ApiException | UncheckedIOException failure) {
      if (gateway != null) {
        events.warning(gateway.gateway, "AddressNotAssigned", String.valueOf(failure.getMessage()));
      }
      throw failure;
    }
  }

  private void reconcile(String key, @Nullable DesiredGateway gateway) {
    SortedMap<Integer, Integer> ports = listen(key, gateway == null ? Map.of() : gateway.ports);
    Resource<Service> resource = api.resource(Service.class).inNamespace(Store.namespaceOf(key));
    Optional<Service> stored = services.get(key);
    if (gateway == null) {
      stored
          .filter(GatewayServices::isManaged)
          .ifPresent(service ->
              resource.deleteIfPresent(
                  Store.nameOf(key), DeleteOptions.ofUid(service.getMetadata().getUid())));
      return;
    }
    Service service = GatewayServices.service(gateway.gateway, ports.keySet(), node);
    if (stored.isEmpty()) {
      // The EndpointSlice is created once the informer reports the new Service.
      create(resource, service);
      return;
    }
    if (!portNumbers(stored.get()).equals(portNumbers(service))) {
      resource.mergePatch(
          Store.nameOf(key), Map.of("spec", Map.of("ports", service.getSpec().getPorts())));
    }
    apply(GatewayServices.slice(stored.get(), ports, node));
  }

  private static List<Integer> portNumbers(Service service) {
    return service.getSpec().getPorts().stream().map(ServicePort::getPort).toList();
  }

  private void apply(EndpointSlice slice) {
    Resource<EndpointSlice> resource =
        api.resource(EndpointSlice.class).inNamespace(slice.getMetadata().getNamespace());
    Optional<EndpointSlice> stored = slices.get(Store.key(slice));
    if (stored.isEmpty()) {
      create(resource, slice);
    } else if (!comparedFields(stored.get()).equals(comparedFields(slice))) {
      resource.mergePatch(slice.getMetadata().getName(), slice);
    }
  }

  private static List<?> comparedFields(EndpointSlice slice) {
    return List.of(
        slice.getPorts(),
        slice.getEndpoints().stream().map(one -> one.getAddresses()).toList(),
        slice.getMetadata().getOwnerReferences());
  }

  private static <T extends HasMetadata> void create(Resource<T> resource, T object) {
    try {
      resource.create(object);
    } catch (ApiException e) {
      // The informer cache may be stale, or another gateway process created the object first.
      if (!e.isAlreadyExists()) {
        throw e;
      }
    }
  }

  /** Opens and closes sockets to match the Gateway's ports. Returns the node's port for each. */
  private SortedMap<Integer, Integer> listen(String key, Map<Integer, Port> ports) {
    GatewayServer running = Objects.requireNonNull(server);
    Map<Socket, InetSocketAddress> open = sockets.computeIfAbsent(key, absent -> new HashMap<>());
    for (Socket socket : List.copyOf(open.keySet())) {
      if (find(ports, socket).isEmpty()) {
        running.stopListening(Objects.requireNonNull(open.remove(socket)));
      }
    }
    SortedMap<Integer, Integer> result = new TreeMap<>();
    ports.forEach((number, port) ->
        result.put(
            number,
            open.computeIfAbsent(
                    new Socket(number, port.isSecure), socket -> open(running, key, socket))
                .getPort()));
    if (open.isEmpty()) {
      sockets.remove(key);
    }
    return result;
  }

  private static Optional<Port> find(Map<Integer, Port> ports, Socket socket) {
    return Optional.ofNullable(ports.get(socket.port))
        .filter(port -> port.isSecure == socket.isSecure);
  }

  private InetSocketAddress open(GatewayServer running, String key, Socket socket) {
    GatewayServer.DynamicConfig common = Objects.requireNonNull(shared);
    Supplier<Optional<Port>> current =
        () -> Optional.ofNullable(desired.get(key)).flatMap(gateway -> find(gateway.ports, socket));
    try {
      return running.listen(
          new InetSocketAddress(node.address(), 0),
          socket.isSecure,
          new GatewayServer.DynamicConfig(
              () -> current.get().map(Port::router).orElse(RouteTable.EMPTY),
              () -> current.get().map(Port::certificates).orElseGet(common.certificates()),
              common.trustedProxies()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
