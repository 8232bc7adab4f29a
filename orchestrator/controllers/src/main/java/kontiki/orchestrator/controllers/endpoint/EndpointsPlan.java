package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.EndpointSubsetBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.client.Pods;

/** Computes the content of a Service's legacy Endpoints object. Pure. */
final class EndpointsPlan {
  /** The maximum number of addresses in one Endpoints object; the rest are dropped. */
  static final int MAX_ADDRESSES = 1000;

  private EndpointsPlan() {}

  static Map<String, String> labels(Service service) {
    Map<String, String> labels = EndpointPod.inheritedLabels(service);
    labels.put("endpoints.kubernetes.io/managed-by", "endpoint-controller");
    return labels;
  }

  /** Returns the addresses, grouped by their pods' ports. */
  static List<EndpointSubset> subsets(Service service, List<Pod> pods) {
    boolean publishAll = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    Map<List<EndpointPod.Port>, EndpointSubsetBuilder> groups = new LinkedHashMap<>();
    // A headless Service without ports still lists its pods, for DNS.
    boolean isPortless =
        service.getSpec().getPorts().isEmpty() && "None".equals(service.getSpec().getClusterIP());
    int count = 0;
    for (EndpointPod backend :
        EndpointPod.of(service, pods, EndpointPod.families(service).get(0))) {
      boolean included = publishAll || !backend.terminating();
      if (!included || (backend.ports().isEmpty() && !isPortless) || count == MAX_ADDRESSES) {
        continue;
      }
      count++;
      EndpointSubsetBuilder group =
          groups.computeIfAbsent(
              backend.ports(), ports -> new EndpointSubsetBuilder().withPorts(ports(ports)));
      if (backend.ready()) {
        group.addToAddresses(address(service, backend));
      } else {
        group.addToNotReadyAddresses(address(service, backend));
      }
    }
    return groups.values().stream().map(EndpointSubsetBuilder::build).toList();
  }

  private static List<EndpointPort> ports(List<EndpointPod.Port> ports) {
    List<EndpointPort> out = new ArrayList<>();
    for (EndpointPod.Port port : ports) {
      out.add(
          new EndpointPortBuilder()
              .withName(port.name().isEmpty() ? null : port.name())
              .withPort(port.number())
              .withProtocol(port.protocol())
              .withAppProtocol(port.appProtocol())
              .build());
    }
    return out;
  }

  private static EndpointAddress address(Service service, EndpointPod backend) {
    String nodeName = Pods.nodeName(backend.pod());
    return new EndpointAddressBuilder()
        .withIp(backend.address())
        .withHostname(backend.hostname(service))
        .withNodeName(nodeName.isEmpty() ? null : nodeName)
        .withTargetRef(backend.reference())
        .build();
  }
}
