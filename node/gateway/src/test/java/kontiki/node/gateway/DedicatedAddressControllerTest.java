package kontiki.node.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.Gateway;
import io.fabric8.kubernetes.api.model.gatewayapi.v1.GatewayBuilder;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import kontiki.node.gateway.gatewayapi.GatewayServices;
import kontiki.node.gateway.route.RouteTable;
import kontiki.node.gateway.route.RoutingDecision;
import kontiki.node.gateway.wire.GatewayLimits;
import kontiki.node.gateway.wire.GatewayServer;
import kontiki.node.gateway.wire.SniCertificateSelector;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.memory.MemoryApi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DedicatedAddressControllerTest {
  private final MemoryApi memory = new MemoryApi(InstantSource.system(), new Random(1));
  private final ApiClient api = new ApiClient(memory);
  private final Semaphore changes = new Semaphore(0);
  private final Informer<Service> services = startInformer(Service.class);
  private final Informer<EndpointSlice> slices = startInformer(EndpointSlice.class);
  private final WarningQueue events = new WarningQueue();
  private final SniCertificateSelector certificates =
      new CertificateCache(Instant.now(), name -> Optional.empty()).fallbackOnly();
  private final GatewayServer.DynamicConfig shared =
      new GatewayServer.DynamicConfig(() -> RouteTable.EMPTY, () -> certificates, address -> false);
  private final GatewayServer server =
      GatewayServer.start(
          List.of(), List.of(), shared, GatewayLimits.DEFAULT, new PrometheusRegistry());
  private final DedicatedAddressController addresses =
      new DedicatedAddressController(
          api,
          new DedicatedAddressController.Stores(services.store(), slices.store()),
          new GatewayServices.Node("n1", "127.0.0.1"),
          events,
          InstantSource.system());

  DedicatedAddressControllerTest() throws IOException {
    addresses.start(server, shared);
  }

  private <T extends HasMetadata> Informer<T> startInformer(Class<T> type) {
    return Informer.of(api.resource(type))
        .handler(ResourceHandler.each(object -> changes.release()))
        .start();
  }

  @AfterEach
  void stop() {
    addresses.close();
    services.close();
    slices.close();
    server.close();
  }

  /** Returns a Gateway whose ports respond with its name and their number. */
  private DedicatedAddressController.DesiredGateway gateway(String namespace, int... numbers) {
    Gateway gateway =
        new GatewayBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName("g")
            .withUid("1")
            .endMetadata()
            .build();
    SortedMap<Integer, DedicatedAddressController.Port> ports = new TreeMap<>();
    for (int number : numbers) {
      ports.put(
          number,
          new DedicatedAddressController.Port(
              false,
              (request, target, lot) -> new RoutingDecision.Reject(404, namespace + ":" + number),
              certificates));
    }
    return new DedicatedAddressController.DesiredGateway(gateway, ports);
  }

  /** Reconciles after each change of an object, as the gateway does. */
  private void serveUntil(
      List<DedicatedAddressController.DesiredGateway> wanted, BooleanSupplier done)
      throws InterruptedException {
    do {
      addresses.serve(wanted);
      assertThat(changes.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
    } while (!done.getAsBoolean());
  }

  private List<Integer> nodePorts() {
    return slices.store().list().stream()
        .flatMap(slice -> slice.getPorts().stream())
        .map(port -> port.getPort())
        .toList();
  }

  private static String request(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void reconcilesPortsWhileAnotherGatewayFails() throws Exception {
    memory.faults((method, path) ->
        path.contains("/namespaces/full/") ? MemoryApi.Fault.FORBIDDEN : MemoryApi.Fault.NONE);
    serveUntil(List.of(gateway("full", 80), gateway("shop", 80)), () -> nodePorts().size() == 1);
    assertThat(request(nodePorts().getFirst())).contains("shop:80");
    assertThat(events.warnings().poll(30, TimeUnit.SECONDS)).startsWith("g AddressNotAssigned");

    serveUntil(List.of(gateway("shop", 81, 82)), () -> nodePorts().size() == 2);
    assertThat(request(nodePorts().getLast())).contains("shop:82");
    assertThat(
            api.resource(Service.class).inNamespace("shop").get("gateway-1").getSpec().getPorts())
        .map(port -> port.getPort())
        .containsExactly(81, 82);

    List<Integer> open = nodePorts();
    serveUntil(List.of(), () -> services.store().size() == 0);
    assertThat(server.addresses())
        .map(InetSocketAddress::getPort)
        .doesNotContainAnyElementsOf(open);
  }
}
