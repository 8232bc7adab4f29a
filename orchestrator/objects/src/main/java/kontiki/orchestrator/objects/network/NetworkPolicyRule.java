package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.IntervalSet.Interval;

/** One parsed entry of a policy's {@code ingress} or {@code egress}. Immutable. */
@Internal
public record NetworkPolicyRule(PolicyDirection direction, Peers peers, Ports ports) {
  private static final int MAX_PORT = 65_535;

  /**
   * The {@code from} or {@code to} of a rule.
   *
   * @param selectors the peers that select pods
   * @param blocks the union of the ipBlocks, each without its own exceptions
   */
  public record Peers(
      boolean isAll, List<NetworkPolicyPeer> selectors, Map<IpFamily, IntervalSet> blocks) {
    public IntervalSet blocks(IpFamily family) {
      return blocks.getOrDefault(family, IntervalSet.NONE);
    }

    /** Returns whether a selector matches a pod, whatever its address is. */
    public boolean selects(
        String policyNamespace, PolicyPod pod, Map<String, String> namespaceLabels) {
      return selectors.stream()
          .anyMatch(peer ->
              PolicyPeerIndex.covers(peer, policyNamespace, pod.namespace(), namespaceLabels)
                  && PolicyPeerIndex.matches(peer.getPodSelector(), pod.labels()));
    }
  }

  /** The {@code ports} of a rule. */
  public record Ports(
      boolean isAll, SortedMap<Protocol, IntervalSet> numbers, Set<PortName> names) {}

  /** A named port, which is resolved for each pod. */
  public record PortName(String name, Protocol protocol) {}

  /**
   * Parses a rule.
   *
   * @throws IllegalArgumentException if a CIDR, port or protocol is not valid
   */
  public static NetworkPolicyRule of(
      PolicyDirection direction, List<NetworkPolicyPeer> peers, List<NetworkPolicyPort> ports) {
    return new NetworkPolicyRule(direction, peers(peers), ports(ports));
  }

  private static Peers peers(List<NetworkPolicyPeer> peers) {
    List<NetworkPolicyPeer> selectors = new ArrayList<>();
    Map<IpFamily, List<Interval>> allowed = new EnumMap<>(IpFamily.class);
    for (NetworkPolicyPeer peer : peers) {
      IPBlock block = peer.getIpBlock();
      if (block != null) {
        Cidr cidr = IpAddressParser.requireCidr(block.getCidr());
        List<Interval> except =
            block.getExcept().stream()
                .map(IpAddressParser::requireCidr)
                .filter(cidr::overlaps)
                .map(Interval::of)
                .toList();
        allowed
            .computeIfAbsent(cidr.family(), _ -> new ArrayList<>())
            .addAll(IntervalSet.of(except).subtractFrom(Interval.of(cidr)));
      } else if (peer.getPodSelector() != null || peer.getNamespaceSelector() != null) {
        selectors.add(peer);
      } else {
        throw new IllegalArgumentException("a peer has neither a selector nor an ipBlock");
      }
    }
    Map<IpFamily, IntervalSet> blocks = new EnumMap<>(IpFamily.class);
    allowed.forEach((family, intervals) -> blocks.put(family, IntervalSet.of(intervals)));
    return new Peers(peers.isEmpty(), selectors, blocks);
  }

  private static Ports ports(List<NetworkPolicyPort> ports) {
    Map<Protocol, List<Interval>> ranges = new EnumMap<>(Protocol.class);
    Set<PortName> names = new LinkedHashSet<>();
    for (NetworkPolicyPort port : ports) {
      Protocol protocol = Protocol.of(port.getProtocol());
      if (port.getPort() != null && port.getPort().getStrVal() != null) {
        names.add(new PortName(port.getPort().getStrVal(), protocol));
      } else {
        ranges.computeIfAbsent(protocol, _ -> new ArrayList<>()).add(range(port));
      }
    }
    SortedMap<Protocol, IntervalSet> numbers = new TreeMap<>();
    ranges.forEach((protocol, intervals) -> numbers.put(protocol, IntervalSet.of(intervals)));
    return new Ports(ports.isEmpty(), numbers, names);
  }

  private static Interval range(NetworkPolicyPort port) {
    if (port.getPort() == null) {
      return Interval.of(0, MAX_PORT);
    }
    int first = port.getPort().getIntVal();
    int last = Objects.requireNonNullElse(port.getEndPort(), first);
    if (first < 1 || last < first || last > MAX_PORT) {
      throw new IllegalArgumentException(first + "-" + last + " is not a range of ports");
    }
    return Interval.of(first, last);
  }
}
