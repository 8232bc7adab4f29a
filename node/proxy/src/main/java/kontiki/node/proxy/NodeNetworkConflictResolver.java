package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Service;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.node.proxy.network.WireGuardKeys;
import kontiki.node.proxy.rules.ClusterCidrs;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.objects.network.ConflictAgeOrder;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.UserText;

/**
 * Decides which of the pod CIDRs, addresses and WireGuard keys that Nodes claim are accepted. A
 * malformed or conflicting claim is skipped without affecting the Node's other claims.
 *
 * <p>The oldest Node keeps a pod CIDR. A kubelet can change its addresses and key at any time, so
 * these stay with the Node that had them in the last call, and only otherwise go to the oldest. A
 * Node that has stopped reporting comes last: its host may have rejoined under a new name. Not
 * thread-safe.
 */
public final class NodeNetworkConflictResolver {
  /** The maximum number of addresses read from one Node. */
  private static final int MAX_ADDRESSES = 32;

  /** A pod CIDR holds at least the node's two addresses, a pod and the broadcast address. */
  private static final int MIN_HOST_BITS = 2;

  /** The unvalidated Node fields that the pod network depends on. */
  record Claims(
      List<String> podCidrs, List<NodeAddress> addresses, String key, boolean isUnreachable) {}

  private final String localNode;
  private final List<Cidr> reserved;
  private final List<Cidr> clusterCidrs;

  /** Node names by address or key. */
  private Map<String, String> owners = new HashMap<>();

  /** Creates a validator for the proxy of the named node. */
  public NodeNetworkConflictResolver(String localNode, List<ClusterCidrs> ranges) {
    this.localNode = localNode;
    this.reserved = ClusterCidrs.reserved(ranges);
    this.clusterCidrs =
        ranges.stream().map(one -> IpAddressParser.requireCidr(one.cluster())).toList();
  }

  static Claims claims(Node node) {
    List<String> cidrs =
        node.getSpec() == null
            ? List.of()
            : Stream.concat(
                    Stream.ofNullable(node.getSpec().getPodCIDR()),
                    node.getSpec().getPodCIDRs().stream())
                .filter(text -> text != null && !text.isEmpty())
                .distinct()
                .toList();
    String key = node.getMetadata().getAnnotations().getOrDefault(WireGuardKeys.ANNOTATION, "");
    if (node.getStatus() == null) {
      return new Claims(cidrs, List.of(), key, false);
    }
    List<NodeAddress> addresses =
        node.getStatus().getAddresses().stream()
            .filter(Objects::nonNull)
            .limit(MAX_ADDRESSES)
            .toList();
    boolean isUnreachable =
        node.getStatus().getConditions().stream()
            .filter(Objects::nonNull)
            .anyMatch(one -> "Ready".equals(one.getType()) && "Unknown".equals(one.getStatus()));
    return new Claims(cidrs, addresses, key, isUnreachable);
  }

  /** Returns the accepted claims of each Node, oldest first. */
  public ServiceProxyInputResult<List<NodeNetwork>> accept(
      Collection<Node> nodes, Collection<Service> services) {
    List<Node> byAge = nodes.stream().sorted(ConflictAgeOrder.OLDEST_FIRST).toList();
    List<ProxySkippedObjectWarning> problems = new ArrayList<>();
    Map<String, Service> loadBalancers = new HashMap<>();
    for (Service service : services) {
      LoadBalancerAnnouncements.poolAddresses(service)
          .forEach(address -> loadBalancers.put(address, service));
    }
    Map<String, List<String>> addresses = new HashMap<>();
    byAge.forEach(node -> addresses.put(name(node), addresses(node, loadBalancers, problems)));
    assignOwners(byAge, addresses);
    Map<IpFamily, NavigableMap<BigInteger, Cidr>> taken = new EnumMap<>(IpFamily.class);
    List<NodeNetwork> accepted = new ArrayList<>();
    for (Node node : byAge) {
      List<String> ownedAddresses =
          addresses.getOrDefault(name(node), List.of()).stream()
              .filter(address -> owns(node, "InternalIP " + address, address, problems))
              .toList();
      String key = claims(node).key();
      boolean ownsKey =
          WireGuardKeys.claimedKey(key)
              .map(claimed -> owns(node, "its WireGuard key", claimed, problems))
              .orElse(true);
      accepted.add(
          new NodeNetwork(
              name(node), podCidrs(node, taken, problems), ownedAddresses, ownsKey ? key : ""));
    }
    return new ServiceProxyInputResult<>(List.copyOf(accepted), problems);
  }

  private static String name(Node node) {
    return node.getMetadata().getName();
  }

  private List<String> addresses(
      Node node, Map<String, Service> loadBalancers, List<ProxySkippedObjectWarning> problems) {
    List<String> addresses = new ArrayList<>();
    for (NodeAddress claim : claims(node).addresses()) {
      if (!"InternalIP".equals(claim.getType())) {
        continue;
      }
      String subject = "InternalIP " + UserText.quote(claim.getAddress());
      String address = IpAddressParser.parseUnicast(claim.getAddress()).orElse("");
      Service service = loadBalancers.get(address);
      if (address.isEmpty()) {
        problems.add(skipped(node, subject, "it is not a unicast IP address"));
      } else if (reserved.stream().anyMatch(cidr -> cidr.contains(address))) {
        problems.add(skipped(node, subject, "it is in the pod or Service CIDR"));
      } else if (service != null && ConflictAgeOrder.OLDEST_FIRST.compare(service, node) < 0) {
        problems.add(skipped(node, subject, "it is the address of a load balancer"));
      } else if (!addresses.contains(address)) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  private void assignOwners(List<Node> byAge, Map<String, List<String>> addresses) {
    Map<String, String> before = owners;
    owners = new HashMap<>();
    for (boolean isUnreachable : List.of(false, true)) {
      for (boolean wasOwner : List.of(true, false)) {
        for (Node node : byAge) {
          Claims claims = claims(node);
          if (claims.isUnreachable() == isUnreachable) {
            Stream.concat(
                    addresses.getOrDefault(name(node), List.of()).stream(),
                    WireGuardKeys.claimedKey(claims.key()).stream())
                .filter(claim -> name(node).equals(before.get(claim)) == wasOwner)
                .forEach(claim -> owners.putIfAbsent(claim, name(node)));
          }
        }
      }
    }
  }

  private boolean owns(
      Node node, String subject, String claim, List<ProxySkippedObjectWarning> problems) {
    String owner = Objects.requireNonNull(owners.get(claim));
    if (!owner.equals(name(node))) {
      problems.add(skipped(node, subject, "it belongs to node " + owner));
    }
    return owner.equals(name(node));
  }

  private List<String> podCidrs(
      Node node,
      Map<IpFamily, NavigableMap<BigInteger, Cidr>> taken,
      List<ProxySkippedObjectWarning> problems) {
    Map<IpFamily, Cidr> accepted = new LinkedHashMap<>();
    for (String text : claims(node).podCidrs()) {
      String subject = "podCIDR " + UserText.quote(text);
      Cidr cidr = IpAddressParser.parseCidr(text).orElse(null);
      if (cidr == null || cidr.hostBits() < MIN_HOST_BITS) {
        problems.add(skipped(node, subject, "it is not a CIDR with room for pods"));
      } else if (!accepted.containsKey(cidr.family())) {
        NavigableMap<BigInteger, Cidr> others =
            taken.computeIfAbsent(cidr.family(), _ -> new TreeMap<>());
        Optional<String> conflict = conflict(cidr, others);
        conflict.ifPresentOrElse(
            reason -> problems.add(skipped(node, subject, reason)),
            () -> others.put(cidr.first(), cidr));
        // Pods that run on this node need their policies, even if other nodes do not route to them.
        if (conflict.isEmpty() || name(node).equals(localNode)) {
          accepted.put(cidr.family(), cidr);
        }
      }
    }
    return accepted.values().stream().map(Cidr::toString).toList();
  }

  private Optional<String> conflict(Cidr cidr, NavigableMap<BigInteger, Cidr> others) {
    if (clusterCidrs.stream().noneMatch(cluster -> cluster.contains(cidr))) {
      return Optional.of("it is outside the cluster CIDR " + clusterCidrs);
    }
    return Optional.ofNullable(others.floorEntry(cidr.last()))
        .map(Map.Entry::getValue)
        .filter(cidr::overlaps)
        .map(other -> "it overlaps " + other + " of an older node");
  }

  private static ProxySkippedObjectWarning skipped(Node node, String subject, String reason) {
    return new ProxySkippedObjectWarning(
        node, "NodeNetworkRejected", "other nodes ignore " + subject + ": " + reason);
  }
}
