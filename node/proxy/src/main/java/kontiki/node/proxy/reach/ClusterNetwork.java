package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetworkMode;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.PolicyPod;

/**
 * Looks up the pods, nodes and settings behind addresses. Methods throw {@link
 * ClusterReader.UnreadableException}. Not thread-safe.
 */
final class ClusterNetwork {
  static final String SYSTEM_NAMESPACE = "kube-system";

  private final ClusterReader reader;
  private final String namespace;
  private final Map<String, Pod> podsByAddress = new HashMap<>();
  private final Map<String, Pod> hostNetworkPods = new HashMap<>();

  /** The namespace is searched first, because the caller may have no rights in others. */
  ClusterNetwork(ClusterReader reader, String namespace) {
    this.reader = reader;
    this.namespace = namespace;
  }

  ClusterReader reader() {
    return reader;
  }

  String namespace() {
    return namespace;
  }

  List<EndpointSlice> slices(Service service) {
    return reader.withLabels(
        EndpointSlice.class,
        service.getMetadata().getNamespace(),
        Map.of("kubernetes.io/service-name", service.getMetadata().getName()));
  }

  /**
   * Returns the pods with these labels that have not finished. {@link #podAt} then needs no request
   * for them.
   */
  List<Pod> pods(String podNamespace, Map<String, String> labels) {
    List<Pod> pods =
        reader.withLabels(Pod.class, podNamespace, labels).stream()
            .filter(pod -> !Pods.isFinished(pod))
            .toList();
    pods.forEach(this::index);
    pods.stream()
        .filter(pod -> Boolean.TRUE.equals(pod.getSpec().getHostNetwork()))
        .forEach(pod -> addresses(pod).forEach(address -> hostNetworkPods.put(address, pod)));
    return pods;
  }

  List<Pod> selectedPods(Service service) {
    Map<String, String> selector = service.getSpec().getSelector();
    return selector.isEmpty() ? List.of() : pods(service.getMetadata().getNamespace(), selector);
  }

  /** Returns a pod with hostNetwork that a Service or workload of this check has on a node. */
  Optional<Pod> hostNetworkPodAt(String address) {
    return Optional.ofNullable(hostNetworkPods.get(address));
  }

  void index(Pod pod) {
    for (IpFamily family : IpFamily.values()) {
      PolicyPod.of(pod, family).ifPresent(one -> podsByAddress.put(one.address(), pod));
    }
  }

  /** Like {@link #podAt}, but searches only the caller's namespace. */
  boolean isPodOfNamespace(String address) {
    reader.withField(Pod.class, namespace, "status.podIP", address).forEach(this::index);
    return podsByAddress.containsKey(address);
  }

  /** Returns the pod that has an address of its own. */
  Optional<Pod> podAt(String address) {
    if (!podsByAddress.containsKey(address) && !isPodOfNamespace(address)) {
      // The field status.podIP has only a pod's first address.
      nodeWithPodCidr(address)
          .map(this::podsOn)
          .orElseGet(() -> reader.withField(Pod.class, ClusterReader.ALL, "status.podIP", address))
          .forEach(this::index);
    }
    return Optional.ofNullable(podsByAddress.get(address));
  }

  List<Pod> podsOn(String node) {
    return reader.withField(Pod.class, ClusterReader.ALL, "spec.nodeName", node);
  }

  List<Node> nodes() {
    return reader.list(Node.class, ClusterReader.ALL);
  }

  Node node(String name) {
    return reader
        .find(Node.class, ClusterReader.ALL, name)
        .orElseThrow(
            () -> new ClusterReader.UnreadableException("node " + name + " does not exist"));
  }

  Optional<String> nodeAt(String address) {
    return nodeName(node -> addresses(node).anyMatch(address::equals));
  }

  Optional<String> nodeWithPodCidr(String address) {
    return nodeName(node -> podCidrs(node).anyMatch(cidr -> cidr.contains(address)));
  }

  private Optional<String> nodeName(Predicate<Node> test) {
    return nodes().stream().filter(test).map(node -> node.getMetadata().getName()).findFirst();
  }

  /** Returns a node's InternalIP. */
  String nodeAddress(String name, IpFamily family) {
    return family.among(addresses(node(name)).toList()).stream()
        .findFirst()
        .orElseThrow(() ->
            new ClusterReader.UnreadableException(
                "node " + name + " has no " + family.apiName() + " address"));
  }

  NodeNetwork nodeNetwork(String name) {
    return new NodeNetwork(
        name,
        podCidrs(node(name)).map(Cidr::toString).toList(),
        addresses(node(name)).toList(),
        "");
  }

  /**
   * Returns the source address of a node's connections to a pod: that of its bridge, its tunnel or
   * its interface.
   */
  String sourceAddress(String name, PolicyPod pod) {
    IpFamily family = IpFamily.of(pod.address());
    boolean isLocal = pod.node().equals(name);
    String mode = configMap("kubeadm-config").getOrDefault("pod-network", "");
    boolean hasTunnel =
        mode.equals(PodNetworkMode.VXLAN.flagValue())
            || mode.equals(PodNetworkMode.ENCRYPTED.flagValue());
    return podCidrs(node(name))
        .filter(cidr -> cidr.family() == family && (isLocal || hasTunnel))
        .findFirst()
        .map(cidr -> cidr.addressAt(isLocal ? BigInteger.ONE : BigInteger.ZERO))
        .orElseGet(() -> nodeAddress(name, family));
  }

  /** Returns the data of a ConfigMap in kube-system, which is empty if it does not exist. */
  Map<String, String> configMap(String name) {
    return reader
        .find(ConfigMap.class, SYSTEM_NAMESPACE, name)
        .map(ConfigMap::getData)
        .orElse(Map.of());
  }

  /**
   * Returns the cluster domain, or the default if the cluster does not publish it to the caller.
   */
  String domain() {
    return ClusterReader.ifReadable(() -> configMap("kubeadm-config"))
        .map(data -> data.get("ClusterConfiguration"))
        .map(Pattern.compile("dnsDomain\"?: *\"?([a-z0-9.-]+)")::matcher)
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .orElse("cluster.local");
  }

  private static Stream<Cidr> podCidrs(Node node) {
    return Stream.ofNullable(node.getSpec())
        .flatMap(spec -> spec.getPodCIDRs().stream())
        .flatMap(text -> IpAddressParser.parseCidr(text).stream());
  }

  private static Stream<String> addresses(Node node) {
    return Stream.ofNullable(node.getStatus())
        .flatMap(status -> status.getAddresses().stream())
        .filter(Objects::nonNull)
        .sorted(Comparator.comparing(address -> !"InternalIP".equals(address.getType())))
        .flatMap(address -> IpAddressParser.parse(address.getAddress()).stream());
  }

  static List<String> addresses(Pod pod) {
    return Stream.ofNullable(pod.getStatus())
        .flatMap(status ->
            Stream.concat(
                Stream.ofNullable(status.getPodIP()),
                status.getPodIPs().stream().map(PodIP::getIp)))
        .flatMap(text -> IpAddressParser.parse(text).stream())
        .distinct()
        .toList();
  }

  static Stream<ContainerPort> ports(Pod pod) {
    return Stream.concat(
            pod.getSpec().getContainers().stream(), pod.getSpec().getInitContainers().stream())
        .flatMap(container -> container.getPorts().stream());
  }
}
