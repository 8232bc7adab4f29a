package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.EndpointAddress;
import io.fabric8.kubernetes.api.model.EndpointAddressBuilder;
import io.fabric8.kubernetes.api.model.EndpointPort;
import io.fabric8.kubernetes.api.model.EndpointPortBuilder;
import io.fabric8.kubernetes.api.model.EndpointSubset;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

  /** Returns a subset for each set of pods that have ports in common, as Kubernetes does. */
  static List<EndpointSubset> subsets(Service service, List<Pod> pods) {
    boolean publishAll = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    // A headless Service without ports still lists its pods, for DNS.
    boolean isPortless =
        service.getSpec().getPorts().isEmpty() && "None".equals(service.getSpec().getClusterIP());
    List<EndpointPod> backends =
        EndpointPod.of(service, pods, EndpointPod.families(service).get(0)).stream()
            .filter(
                one -> (publishAll || !one.terminating()) && (isPortless || !one.ports().isEmpty()))
            .sorted(
                Comparator.comparing(one -> !one.ready())) // The limit drops unready ones first.
            .limit(MAX_ADDRESSES)
            .toList();
    if (isPortless && !backends.isEmpty()) {
      return List.of(subset(service, backends.stream(), List.of()));
    }
    Map<EndpointPod.Port, BitSet> byPort = new LinkedHashMap<>();
    for (int i = 0; i < backends.size(); i++) {
      for (EndpointPod.Port port : backends.get(i).ports()) {
        byPort.computeIfAbsent(port, _ -> new BitSet()).set(i);
      }
    }
    Map<BitSet, List<EndpointPod.Port>> byPods = new LinkedHashMap<>();
    byPort.forEach(
        (port, members) -> byPods.computeIfAbsent(members, _ -> new ArrayList<>()).add(port));
    List<EndpointSubset> subsets = new ArrayList<>();
    int left = MAX_ADDRESSES;
    for (var group : byPods.entrySet()) {
      if (left > 0) {
        subsets.add(
            subset(
                service,
                group.getKey().stream().limit(left).mapToObj(backends::get),
                group.getValue()));
        left -= group.getKey().cardinality();
      }
    }
    return subsets;
  }

  private static EndpointSubset subset(
      Service service, Stream<EndpointPod> backends, List<EndpointPod.Port> ports) {
    Map<Boolean, List<EndpointAddress>> byReadiness =
        backends.collect(
            Collectors.partitioningBy(
                EndpointPod::ready,
                Collectors.mapping(one -> address(service, one), Collectors.toList())));
    return new EndpointSubset(byReadiness.get(true), byReadiness.get(false), ports(ports));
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
