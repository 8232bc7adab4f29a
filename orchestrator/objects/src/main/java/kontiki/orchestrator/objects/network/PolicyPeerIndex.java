package kontiki.orchestrator.objects.network;

import com.google.common.base.Suppliers;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IntervalSet.Interval;
import kontiki.orchestrator.objects.network.NetworkPolicyRule.PortName;
import org.jspecify.annotations.Nullable;

/** The pods and gateways of a cluster in one IP family, indexed for policies. Immutable. */
@Internal
public final class PolicyPeerIndex {
  /** Selectors see the gateway as a pod in this namespace with {@link #GATEWAY_LABELS}. */
  public static final String GATEWAY_NAMESPACE = "kube-system";

  public static final Map<String, String> GATEWAY_LABELS =
      Map.of("app.kubernetes.io/name", "kontiki-gateway");

  /** A pod and its numeric address. */
  public record IndexedPod(PolicyPod pod, Interval address) {
    public static IndexedPod of(PolicyPod pod) {
      return new IndexedPod(pod, interval(pod.address()));
    }
  }

  /** A named port of a pod. */
  public record PodPort(IndexedPod member, int number) {}

  /** A node's own address, and all source addresses that a gateway on it can have. */
  private record GatewayHost(Interval address, List<Interval> sources) {}

  private final Map<String, Map<String, String>> namespaces;
  private final Map<String, List<IndexedPod>> members = new HashMap<>();
  private final Map<PortName, List<PodPort>> listeners = new HashMap<>();
  private final Supplier<List<GatewayHost>> hosts;

  /**
   * Builds the index.
   *
   * @param pods the pods of all nodes, with their addresses in this family
   * @param namespaces the labels of each namespace
   */
  public PolicyPeerIndex(
      IpFamily family,
      List<PolicyPod> pods,
      Map<String, Map<String, String>> namespaces,
      List<? extends NodeAddresses> nodes) {
    this(family, pods.stream().map(IndexedPod::of), namespaces, nodes);
  }

  public PolicyPeerIndex(
      IpFamily family,
      Stream<IndexedPod> pods,
      Map<String, Map<String, String>> namespaces,
      List<? extends NodeAddresses> nodes) {
    this.namespaces = namespaces;
    for (IndexedPod member : pods.toList()) {
      PolicyPod pod = member.pod();
      members.computeIfAbsent(pod.namespace(), _ -> new ArrayList<>()).add(member);
      for (PolicyPod.NamedPort port : pod.ports()) {
        listeners
            .computeIfAbsent(new PortName(port.name(), port.protocol()), _ -> new ArrayList<>())
            .add(new PodPort(member, port.number()));
      }
    }
    hosts = Suppliers.memoize(() -> hosts(family, nodes));
  }

  private static List<GatewayHost> hosts(IpFamily family, List<? extends NodeAddresses> nodes) {
    List<GatewayHost> hosts = new ArrayList<>();
    for (NodeAddresses node : nodes) {
      family.among(node.addresses()).stream()
          .findFirst()
          .ifPresent(address -> hosts.add(host(address, family.among(node.podCidrs()))));
    }
    return hosts;
  }

  public static Interval interval(String address) {
    return Interval.of(IpAddressParser.addressCidr(address));
  }

  /** The node owns a pod CIDR's first two addresses: one for its tunnel and one for its bridge. */
  private static GatewayHost host(String address, List<String> podCidrs) {
    List<Interval> sources = new ArrayList<>(List.of(interval(address)));
    for (String range : podCidrs) {
      BigInteger first = IpAddressParser.requireCidr(range).first();
      sources.add(new Interval(first, first.add(BigInteger.ONE)));
    }
    return new GatewayHost(interval(address), sources);
  }

  /** Returns the pods of a node, by namespace. */
  public Map<String, List<IndexedPod>> podsOn(String node) {
    return members.values().stream()
        .flatMap(List::stream)
        .filter(member -> member.pod().node().equals(node))
        .collect(Collectors.groupingBy(member -> member.pod().namespace()));
  }

  /** Resolves the peers of a rule in this namespace to addresses. */
  public IntervalSet addresses(NetworkPolicyRule.Peers peers, String namespace, IpFamily family) {
    List<Interval> addresses = new ArrayList<>(peers.blocks(family).list());
    members.forEach((other, pods) -> {
      List<NetworkPolicyPeer> selectors =
          peers.selectors().stream().filter(peer -> covers(peer, namespace, other)).toList();
      for (IndexedPod member : selectors.isEmpty() ? List.<IndexedPod>of() : pods) {
        if (selectsAny(selectors, member.pod().labels())) {
          addresses.add(member.address());
        }
      }
    });
    return IntervalSet.of(addresses);
  }

  /**
   * Returns the source addresses of the gateways that a selector matches, or whose node is in an
   * ipBlock.
   */
  public IntervalSet gateways(NetworkPolicyRule.Peers peers, String namespace, IpFamily family) {
    boolean isSelected =
        peers.selectors().stream()
            .filter(peer -> covers(peer, namespace, GATEWAY_NAMESPACE))
            .anyMatch(peer -> matches(peer.getPodSelector(), GATEWAY_LABELS));
    IntervalSet blocks = peers.blocks(family);
    if (!isSelected && blocks.isEmpty()) {
      return IntervalSet.NONE;
    }
    return IntervalSet.of(
        hosts.get().stream()
            .filter(host -> isSelected || blocks.contains(host.address()))
            .flatMap(host -> host.sources().stream())
            .toList());
  }

  public List<PodPort> listeners(PortName name) {
    return listeners.getOrDefault(name, List.of());
  }

  private boolean covers(NetworkPolicyPeer peer, String policyNamespace, String namespace) {
    return covers(peer, policyNamespace, namespace, namespaces.getOrDefault(namespace, Map.of()));
  }

  /** Returns whether a peer of a policy can select the pods of a namespace with these labels. */
  static boolean covers(
      NetworkPolicyPeer peer,
      String policyNamespace,
      String namespace,
      Map<String, String> labels) {
    return peer.getNamespaceSelector() == null
        ? namespace.equals(policyNamespace)
        : matches(peer.getNamespaceSelector(), labels);
  }

  private static boolean selectsAny(List<NetworkPolicyPeer> peers, Map<String, String> labels) {
    for (NetworkPolicyPeer peer : peers) {
      if (matches(peer.getPodSelector(), labels)) {
        return true;
      }
    }
    return false;
  }

  /** An absent selector matches everything. */
  public static boolean matches(@Nullable LabelSelector selector, Map<String, String> labels) {
    return selector == null || LabelSelectors.matches(selector, labels);
  }
}
