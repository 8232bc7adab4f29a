package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import kontiki.node.proxy.rules.Endpoint;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.pki.transport.Headers;
import kontiki.pki.transport.HttpExchange;
import kontiki.pki.transport.TlsServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells load balancers outside of the cluster whether this node has ready pods of a service whose
 * traffic stays on the node that it comes to: 200 or 503 at the service's {@code
 * healthCheckNodePort}, as kube-proxy answers. They ask without TLS. {@link #apply} is for one
 * thread.
 */
final class HealthCheckPorts {
  private static final Logger LOG = LoggerFactory.getLogger(HealthCheckPorts.class);

  /** A service, and how many of its ready pods are here. */
  record Local(String namespace, String name, long endpoints) {}

  private final Map<Integer, TlsServer> servers = new HashMap<>();
  private volatile Map<Integer, Local> locals = Map.of();
  private final BooleanSupplier isHealthy;

  /** Ports that answer 503 whatever pods there are while the proxy is not healthy. */
  HealthCheckPorts(BooleanSupplier isHealthy) {
    this.isHealthy = isHealthy;
  }

  /** What is answered at which port of {@code node}. */
  static SortedMap<Integer, Local> of(
      Collection<Service> services, Collection<EndpointSlice> slices, String node) {
    SortedMap<Integer, Local> locals = new TreeMap<>();
    List<Service> checked =
        services.stream()
            .filter(one ->
                one.getSpec() != null
                    && one.getSpec().getHealthCheckNodePort() != null
                    && one.getSpec().getHealthCheckNodePort() > 0)
            .toList();
    for (Service service : checked) {
      long here =
          ClusterView.servicePorts(List.of(service), slices, node).stream()
              .mapToLong(port -> port.localEndpoints().stream().filter(Endpoint::ready).count())
              .max()
              .orElse(0);
      locals.put(
          service.getSpec().getHealthCheckNodePort(),
          new Local(service.getMetadata().getNamespace(), service.getMetadata().getName(), here));
    }
    return locals;
  }

  /** Answers this from now on, and at no other port. One that is taken holds back no other. */
  void apply(SortedMap<Integer, Local> wanted) throws IOException {
    locals = Map.copyOf(wanted);
    for (int gone :
        servers.keySet().stream()
            .filter(port -> !wanted.containsKey(port))
            .collect(Collectors.toSet())) {
      TlsServer server = servers.remove(gone);
      if (server != null) {
        server.close();
      }
    }
    List<String> failed = new ArrayList<>();
    wanted.forEach((port, local) -> {
      try {
        if (!servers.containsKey(port)) {
          listen(port);
        }
      } catch (IOException taken) {
        failed.add(
            "%s/%s at %d (%s)".formatted(local.namespace, local.name, port, taken.getMessage()));
      }
    });
    if (!failed.isEmpty()) {
      throw new IOException(
          "cannot show the health of " + String.join(", ", failed) + ": end what has the port");
    }
  }

  private void listen(int port) throws IOException {
    servers.put(
        port,
        TlsServer.builder()
            .listenPlain(new InetSocketAddress(port))
            .http(exchange -> answer(exchange, port))
            .start());
    LOG.info("health of a service is shown: port={}", port);
  }

  private void answer(HttpExchange exchange, int port) {
    Local local = locals.getOrDefault(port, new Local("", "", 0));
    boolean healthy = isHealthy.getAsBoolean();
    exchange.respond(
        healthy && local.endpoints > 0 ? 200 : 503,
        Headers.of("content-type", "application/json", "x-content-type-options", "nosniff"),
        Json.write(
            JsonObject.of(
                "service",
                JsonObject.of("namespace", local.namespace, "name", local.name),
                "localEndpoints",
                local.endpoints,
                "serviceProxyHealthy",
                healthy)));
  }
}
