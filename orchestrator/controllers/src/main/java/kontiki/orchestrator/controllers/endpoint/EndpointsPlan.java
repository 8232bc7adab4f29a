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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Pods;

/**
 * The content of a Service's legacy Endpoints object. Pure.
 *
 * @param isTruncated whether addresses were dropped because of {@link #MAX_ADDRESSES}
 */
record EndpointsPlan(List<EndpointSubset> subsets, boolean isTruncated) {
  /** The maximum number of addresses in one Endpoints object; the rest are dropped. */
  static final int MAX_ADDRESSES = 1000;

  private static final String OVER_CAPACITY = "endpoints.kubernetes.io/over-capacity";

  /** Returns the given annotations, with the one that marks truncation set or removed. */
  Map<String, String> annotations(Map<String, String> existing) {
    Map<String, String> desired = new LinkedHashMap<>(existing);
    if (isTruncated) {
      desired.put(OVER_CAPACITY, "truncated");
    } else {
      desired.remove(OVER_CAPACITY);
    }
    return desired;
  }

  static Map<String, String> labels(Service service) {
    Map<String, String> labels = EndpointPod.inheritedLabels(service);
    labels.put("endpoints.kubernetes.io/managed-by", "endpoint-controller");
    return labels;
  }

  /** Plans a subset for each set of pods that have ports in common, as Kubernetes does. */
  static EndpointsPlan of(Service service, List<Pod> pods) {
    boolean publishAll = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    // A headless Service without ports still lists its pods, for DNS.
    boolean isPortless =
        service.getSpec().getPorts().isEmpty() && "None".equals(service.getSpec().getClusterIP());
    List<EndpointPod> backends =
        EndpointPod.of(service, pods, EndpointPod.families(service).get(0)).stream()
            .filter(
                one -> (publishAll || !one.terminating()) && (isPortless || !one.ports().isEmpty()))
            .sorted(Comparator.comparing(one -> !one.ready()))
            .toList();
    Map<EndpointPod.Port, BitSet> byPort = new LinkedHashMap<>();
    for (int i = 0; i < backends.size(); i++) {
      for (EndpointPod.Port port : backends.get(i).ports()) {
        byPort.computeIfAbsent(port, _ -> new BitSet()).set(i);
      }
    }
    Map<BitSet, List<EndpointPod.Port>> byPods = new LinkedHashMap<>();
    byPort.forEach(
        (port, members) -> byPods.computeIfAbsent(members, _ -> new ArrayList<>()).add(port));
    if (isPortless && !backends.isEmpty()) {
      BitSet all = new BitSet();
      all.set(0, backends.size());
      byPods.put(all, List.of());
    }
    return truncate(service, backends, byPods);
  }

  /**
   * Drops unready addresses first, and from each subset in proportion to its size.
   *
   * @param backends the ready pods, followed by the others
   * @param groups the ports of each subset, by the indexes of its pods
   */
  private static EndpointsPlan truncate(
      Service service, List<EndpointPod> backends, Map<BitSet, List<EndpointPod.Port>> groups) {
    int readyPods = (int) backends.stream().filter(EndpointPod::ready).count();
    int[] ready =
        groups.keySet().stream().mapToInt(pods -> pods.get(0, readyPods).cardinality()).toArray();
    int[] unready =
        groups.keySet().stream()
            .mapToInt(pods -> pods.get(readyPods, backends.size()).cardinality())
            .toArray();
    int[] keptReady = shares(ready, MAX_ADDRESSES);
    int[] keptUnready = shares(unready, MAX_ADDRESSES - IntStream.of(keptReady).sum());
    List<EndpointSubset> subsets = new ArrayList<>();
    int i = 0;
    for (var group : groups.entrySet()) {
      int kept = keptReady[i] + keptUnready[i];
      if (kept > 0) {
        subsets.add(
            subset(
                service,
                group.getKey().stream().limit(kept).mapToObj(backends::get),
                group.getValue()));
      }
      i++;
    }
    return new EndpointsPlan(
        subsets, IntStream.of(ready).sum() + IntStream.of(unready).sum() > MAX_ADDRESSES);
  }

  /** Scales the sizes down to a total of at most {@code limit}. Earlier ones are rounded up. */
  private static int[] shares(int[] sizes, int limit) {
    int total = IntStream.of(sizes).sum();
    if (total <= limit) {
      return sizes;
    }
    int[] shares = new int[sizes.length];
    int left = limit;
    for (int i = 0; i < sizes.length; i++) {
      shares[i] = (int) Math.min(left, Math.ceilDiv((long) sizes[i] * limit, total));
      left -= shares[i];
    }
    return shares;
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
