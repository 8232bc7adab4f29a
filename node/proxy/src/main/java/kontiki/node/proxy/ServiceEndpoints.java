package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointConditions;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointHints;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointPort;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.rules.ServiceEndpoint;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.network.UserText;
import org.jspecify.annotations.Nullable;

/** One Service's parsed endpoints in one IP family. An invalid slice affects no others. Pure. */
final class ServiceEndpoints {
  private record PortKey(String name, Protocol protocol) {}

  /** An endpoint with the ports of its slice, before one of them is selected. */
  private record Backend(
      ServiceEndpoint endpoint, EndpointHints hints, Map<PortKey, Integer> ports) {}

  /** Decides which endpoints are kept when there are too many or two have the same address. */
  private static final Comparator<Backend> PREFERRED_FIRST =
      Comparator.comparing((Backend one) -> !one.endpoint().ready())
          .thenComparing(one -> !one.endpoint().local());

  private final List<Backend> backends = new ArrayList<>();
  private final NodeTopology topology;

  /** Parses the slices of one family, and adds a problem for anything that is skipped. */
  ServiceEndpoints(
      List<EndpointSlice> slices,
      IpFamily family,
      NodeTopology topology,
      List<ProxySkippedObjectWarning> problems) {
    this.topology = topology;
    for (EndpointSlice slice : slices) {
      try {
        if (family.apiName().equals(slice.getAddressType())) {
          backends.addAll(parse(slice, family, problems));
        }
      } catch (RuntimeException invalid) {
        problems.add(problem(slice, "the slice gets no traffic: " + invalid.getMessage()));
      }
    }
    backends.sort(PREFERRED_FIRST);
  }

  int size() {
    return backends.size();
  }

  /** Returns at most {@code limit} endpoints of a Service port, without duplicates. */
  List<ServiceEndpoint> of(String portName, Protocol protocol, int limit) {
    PortKey key = new PortKey(portName, protocol);
    Map<ServiceEndpoint, EndpointHints> endpoints = new LinkedHashMap<>();
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < backends.size() && endpoints.size() < limit; i++) {
      ServiceEndpoint one = backends.get(i).endpoint();
      Integer port = backends.get(i).ports().get(key);
      if (port != null && seen.add(one.address() + " " + port)) {
        endpoints.put(one.withPort(port), backends.get(i).hints());
      }
    }
    return topology.applyHints(endpoints);
  }

  private List<Backend> parse(
      EndpointSlice slice, IpFamily family, List<ProxySkippedObjectWarning> problems) {
    Map<PortKey, Integer> ports = new HashMap<>();
    for (EndpointPort port : ServiceTranslator.list(slice.getPorts())) {
      // The API server accepts any number here.
      if (port.getPort() != null && Names.portNumber(port.getPort()).isEmpty()) {
        String name = Objects.requireNonNullElse(port.getName(), "");
        ports.put(
            new PortKey(name, Protocol.of(port.getProtocol())),
            ServiceTranslator.port(port.getPort()));
      }
    }
    List<Backend> parsed = new ArrayList<>();
    for (var endpoint : ServiceTranslator.list(slice.getEndpoints())) {
      String text = endpoint.getAddresses().stream().findFirst().orElse("");
      Optional<String> address =
          IpAddressParser.parseUnicast(text).filter(one -> IpFamily.of(one) == family);
      if (address.isEmpty()) {
        problems.add(
            problem(
                slice,
                "endpoint %s gets no traffic: it must be an %s address that is not loopback, link-local or multicast"
                    .formatted(UserText.quote(text), family.apiName())));
      } else {
        // Keep one string for the cached slice and the rules.
        String shared = address.get().equals(text) ? text : address.get();
        parsed.add(
            new Backend(
                endpoint(
                    shared, topology.locationOf(endpoint.getNodeName()), endpoint.getConditions()),
                Objects.requireNonNullElseGet(endpoint.getHints(), EndpointHints::new),
                ports));
      }
    }
    return parsed;
  }

  /** Applies the discovery.k8s.io/v1 defaults: ready, serving if ready, not terminating. */
  private static ServiceEndpoint endpoint(
      String address, ServiceEndpoint.Location location, @Nullable EndpointConditions conditions) {
    EndpointConditions known = Objects.requireNonNullElseGet(conditions, EndpointConditions::new);
    boolean ready = Objects.requireNonNullElse(known.getReady(), true);
    boolean serving = Objects.requireNonNullElse(known.getServing(), ready);
    boolean terminating = Objects.requireNonNullElse(known.getTerminating(), false);
    return new ServiceEndpoint(address, 0, location, ready, serving, terminating, false);
  }

  private static ProxySkippedObjectWarning problem(EndpointSlice slice, String message) {
    return new ProxySkippedObjectWarning(slice, "EndpointsSkipped", message);
  }
}
