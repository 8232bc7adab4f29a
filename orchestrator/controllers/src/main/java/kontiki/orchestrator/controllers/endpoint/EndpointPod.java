package kontiki.orchestrator.controllers.endpoint;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.LabelSelectors;
import org.jspecify.annotations.Nullable;

/**
 * A pod that backs a Service, with its resolved ports. Pure.
 *
 * @param ready whether the pod accepts new connections
 * @param serving whether the pod is ready, even if it is terminating
 */
record EndpointPod(
    Pod pod,
    String address,
    List<Port> ports,
    boolean ready,
    boolean serving,
    boolean terminating) {

  /** A Service port with its target port resolved for this pod. */
  record Port(String name, String protocol, int number, @Nullable String appProtocol) {}

  /**
   * The maximum total of ports and labels in all slices of one Service and IP family. Each slice
   * repeats them, and pods that resolve a named port differently need separate slices.
   */
  static final int MAX_SLICE_ENTRIES = 100_000;

  /**
   * Returns the pods that a Service selects and that have an IP of the given family, sorted by
   * name. Pods with the same ports share one port list. Pods beyond {@link #MAX_SLICE_ENTRIES} are
   * omitted.
   */
  static List<EndpointPod> of(Service service, List<Pod> pods, String family) {
    List<EndpointPod> out = new ArrayList<>();
    boolean publishAll = Boolean.TRUE.equals(service.getSpec().getPublishNotReadyAddresses());
    Set<String> targets = namedTargets(service);
    Map<Map<String, Integer>, List<Port>> groups = new HashMap<>();
    Map<Map<String, Integer>, Integer> sizes = new HashMap<>();
    int slicesLeft = maxSlices(service);
    for (Pod pod : selected(service, pods, family)) {
      Map<String, Integer> numbers = namedPorts(pod, targets);
      if (sizes.getOrDefault(numbers, 0) % EndpointSlicePlan.MAX_ENDPOINTS_PER_SLICE == 0
          && slicesLeft-- <= 0) {
        continue;
      }
      sizes.merge(numbers, 1, Integer::sum);
      boolean serving = Pods.isReady(pod);
      boolean terminating = Pods.isTerminating(pod);
      out.add(
          new EndpointPod(
              pod,
              address(pod, family).orElseThrow(),
              groups.computeIfAbsent(numbers, _ -> ports(service, numbers)),
              publishAll || (serving && !terminating),
              serving,
              terminating));
    }
    return out;
  }

  /** Returns whether {@link #of} omits any pod. */
  static boolean isOverLimit(Service service, List<Pod> pods) {
    return pods.size() > maxSlices(service)
        && families(service).stream()
            .anyMatch(family ->
                of(service, pods, family).size() < selected(service, pods, family).size());
  }

  private static int maxSlices(Service service) {
    int entries = service.getSpec().getPorts().size() + LabelSelectors.labels(service).size();
    return Math.max(1, MAX_SLICE_ENTRIES / Math.max(1, entries));
  }

  private static List<Pod> selected(Service service, List<Pod> pods, String family) {
    return pods.stream()
        .filter(pod -> !Pods.isFinished(pod))
        .filter(pod ->
            LabelSelectors.matches(service.getSpec().getSelector(), LabelSelectors.labels(pod)))
        .filter(pod -> address(pod, family).isPresent())
        .sorted(Comparator.comparing(pod -> pod.getMetadata().getName()))
        .toList();
  }

  private static Optional<String> address(Pod pod, String family) {
    if (pod.getStatus() == null) {
      return Optional.empty();
    }
    Stream<String> all =
        Stream.concat(
                Stream.ofNullable(pod.getStatus().getPodIP()),
                pod.getStatus().getPodIPs().stream().map(PodIP::getIp))
            .map(IpAddresses::canonical);
    return all.filter(ip -> !ip.isEmpty())
        .filter(ip -> (ip.indexOf(':') >= 0) == family.equals("IPv6"))
        .findFirst();
  }

  private static List<Port> ports(Service service, Map<String, Integer> numbers) {
    List<Port> out = new ArrayList<>();
    for (ServicePort port : service.getSpec().getPorts()) {
      String protocol = port.getProtocol() == null ? "TCP" : port.getProtocol();
      number(port, numbers)
          .ifPresent(number ->
              out.add(
                  new Port(
                      port.getName() == null ? "" : port.getName(),
                      protocol,
                      number,
                      port.getAppProtocol())));
    }
    return List.copyOf(out);
  }

  private static Optional<Integer> number(ServicePort port, Map<String, Integer> numbers) {
    IntOrString target = port.getTargetPort();
    if (target == null) {
      return Optional.ofNullable(port.getPort());
    }
    if (target.getIntVal() != null) {
      return Optional.of(target.getIntVal() == 0 ? port.getPort() : target.getIntVal());
    }
    return Optional.ofNullable(numbers.get(portKey(target.getStrVal(), port.getProtocol())));
  }

  private static String portKey(@Nullable String name, @Nullable String protocol) {
    return name + "/" + (protocol == null ? "TCP" : protocol);
  }

  private static Set<String> namedTargets(Service service) {
    return service.getSpec().getPorts().stream()
        .filter(port -> port.getTargetPort() != null && port.getTargetPort().getStrVal() != null)
        .map(port -> portKey(port.getTargetPort().getStrVal(), port.getProtocol()))
        .collect(Collectors.toSet());
  }

  /** Resolves the named target ports to the pod's port numbers. */
  private static Map<String, Integer> namedPorts(Pod pod, Set<String> targets) {
    if (targets.isEmpty()) {
      return Map.of();
    }
    Map<String, Integer> numbers = new HashMap<>();
    Stream<Container> sidecars =
        pod.getSpec().getInitContainers().stream()
            .filter(c -> "Always".equals(c.getRestartPolicy()));
    Stream.concat(pod.getSpec().getContainers().stream(), sidecars)
        .flatMap(container -> container.getPorts().stream())
        .filter(port -> port.getName() != null)
        .forEach(port ->
            numbers.putIfAbsent(
                portKey(port.getName(), port.getProtocol()), port.getContainerPort()));
    numbers.keySet().retainAll(targets);
    return numbers;
  }

  /** Returns the pod's hostname if the Service is its subdomain, or else null. */
  @Nullable String hostname(Service service) {
    return service.getMetadata().getName().equals(pod.getSpec().getSubdomain())
        ? pod.getSpec().getHostname()
        : null;
  }

  ObjectReference reference() {
    return new ObjectReferenceBuilder()
        .withKind("Pod")
        .withNamespace(pod.getMetadata().getNamespace())
        .withName(pod.getMetadata().getName())
        .withUid(pod.getMetadata().getUid())
        .build();
  }

  /** Returns a copy of the Service's labels, with the headless label if it has no cluster IP. */
  static Map<String, String> inheritedLabels(Service service) {
    Map<String, String> labels = new LinkedHashMap<>(LabelSelectors.labels(service));
    if ("None".equals(service.getSpec().getClusterIP())) {
      labels.put(EndpointSlicePlan.HEADLESS, "");
    } else {
      labels.remove(EndpointSlicePlan.HEADLESS);
    }
    return labels;
  }

  /** Returns whether the Service's endpoints are derived from a selector. */
  static boolean hasSelector(Service service) {
    return !"ExternalName".equals(service.getSpec().getType())
        && service.getSpec().getSelector() != null
        && !service.getSpec().getSelector().isEmpty();
  }

  static List<String> families(Service service) {
    List<String> families = service.getSpec().getIpFamilies();
    return families == null || families.isEmpty() ? List.of("IPv4") : families;
  }
}
