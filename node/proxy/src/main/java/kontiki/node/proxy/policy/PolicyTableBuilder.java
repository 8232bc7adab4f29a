package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.input.ServiceProxyInputResult;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.NftRuleSet;
import kontiki.node.proxy.rules.NftRuleSet.Chain;
import kontiki.node.proxy.rules.NftRuleSet.VerdictMap;
import kontiki.node.proxy.rules.NodeRuleLimit;
import kontiki.orchestrator.api.value.Cidr;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.ParsedPolicy;
import kontiki.orchestrator.objects.network.PolicyDirection;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.IndexedPod;
import kontiki.orchestrator.objects.network.PolicyPod;

/**
 * Builds the nftables table that enforces NetworkPolicies for the pods of one node. Pure and
 * deterministic; each instance builds one table.
 *
 * <p>Ingress and egress each have a base chain, so a packet must be accepted by both. Every packet
 * is checked, and replies are checked as their connection, so a policy also cuts existing
 * connections. Traffic from the node to its own pods is allowed, except for the gateway's. An
 * address in the node's pod CIDR that belongs to no known pod can neither send nor receive: its pod
 * has just started, and its policies are not known yet.
 */
public final class PolicyTableBuilder {

  /** The nftables table reserved for network policies. */
  public static final String TABLE = "kontiki-policies";

  /**
   * The DSCP value that the gateway sets on its connections to pods, from the pool for local use
   * (RFC 2474). It distinguishes them from kubelet probes, which have the same source address.
   */
  public static final int GATEWAY_DSCP = 19;

  private static final String FROM_BRIDGE = "iifname \"" + PodNetwork.BRIDGE + "\" ";

  /** Policies cannot select pods' link-local addresses. Only neighbor discovery may use them. */
  private static final List<String> LINK_LOCAL =
      List.of(
          "icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit,"
              + " nd-neighbor-advert } accept;",
          FROM_BRIDGE + "ip6 saddr fe80::/10 drop;",
          FROM_BRIDGE + "ip6 daddr { fe80::/10, ff00::/8 } drop;");

  /** Broadcast and multicast packets would reach isolated pods, whose address they do not name. */
  private static final String IPV4_GROUPS =
      FROM_BRIDGE + "ip daddr { 224.0.0.0/4, 255.255.255.255 } drop;";

  /** Runs after IPVS (98), which diverts packets for other hosts and rewrites local ones. */
  private static final String INPUT = "input priority 110";

  /** The netfilter hook that filters traffic between pods, and between pods and other hosts. */
  public enum FilterHook {
    /** Filters the packets that the node forwards. */
    FORWARD("forward", List.of()),
    /** Filters all outgoing packets but the node's own, since IPVS bypasses the forward hook. */
    POSTROUTING("postrouting", List.of("fib saddr type local accept;"));

    private final String hook;
    private final List<String> initialRules;

    FilterHook(String hook, List<String> initialRules) {
      this.hook = hook;
      this.initialRules = initialRules;
    }
  }

  private final PolicyPeerIndex peers;
  private final PolicyNode node;
  private final Cidr podCidr;
  private final NftFamily family;
  private final String ip;
  private final NftRuleSet table;
  private final List<ProxySkippedObjectWarning> problems = new ArrayList<>();
  private final long maxNamespaceSize;
  private final List<Long> namespaceSizes = new ArrayList<>();

  /** The total size of all namespaces. A shared set is counted once. */
  private long size;

  private PolicyTableBuilder(PolicyPeerIndex peers, PolicyNode node, long maxNamespaceSize) {
    this.maxNamespaceSize = maxNamespaceSize;
    this.peers = peers;
    this.node = node;
    this.podCidr = IpAddressParser.requireCidr(node.podCidr());
    this.family = NftFamily.of(podCidr.family());
    this.ip = family.keyword();
    this.table = empty(family);
  }

  private static NftRuleSet empty(NftFamily family) {
    return new NftRuleSet(
        family.keyword(), TABLE, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  }

  /**
   * Builds the rules for a node without DNS, in a cluster without gateways.
   *
   * @param pods the pods of all nodes, with their addresses in the family of the pod CIDR
   * @param namespaces the labels of each namespace
   * @param podCidr this node's pod CIDR
   */
  public static NftRuleSet of(
      Collection<NetworkPolicy> policies,
      List<PolicyPod> pods,
      Map<String, Map<String, String>> namespaces,
      String node,
      String podCidr,
      FilterHook filterHook) {
    PolicyPeerIndex peers = new PolicyPeerIndex(IpFamily.of(podCidr), pods, namespaces, List.of());
    PolicyNode own = new PolicyNode(node, podCidr, "", filterHook, PolicyEnforcementScope.POD_CIDR);
    return new PolicyPlanner().plan(policies, peers, own).result();
  }

  static ServiceProxyInputResult<NftRuleSet> of(
      List<ParsedPolicy> policies, PolicyPeerIndex peers, PolicyNode node, NodeRuleLimit limit) {
    PolicyTableBuilder rules = new PolicyTableBuilder(peers, node, Long.MAX_VALUE);
    rules.addAll(policies, limit.value());
    long share = limit.share(rules.size, rules.namespaceSizes);
    if (rules.size > limit.value()) {
      rules = new PolicyTableBuilder(peers, node, share);
      rules.addAll(policies, Long.MAX_VALUE);
    }
    return new ServiceProxyInputResult<>(rules.table, rules.problems);
  }

  /** Beyond {@code maxSize} namespaces are only measured, and the table must not be used. */
  private void addAll(List<ParsedPolicy> policies, long maxSize) {
    if (!policies.isEmpty()) {
      addMaps();
      addPolicies(policies, maxSize);
      addBaseChains();
    }
  }

  /** Builds the IPv6 table for a node whose pods have only link-local IPv6 addresses. */
  public static NftRuleSet linkLocalTable(Collection<NetworkPolicy> policies) {
    NftRuleSet rules = empty(NftFamily.IP6);
    if (!policies.isEmpty()) {
      rules.chains().put("filter-forward", baseChain("forward priority filter", LINK_LOCAL));
      rules.chains().put("filter-input", baseChain(INPUT, LINK_LOCAL));
    }
    return rules;
  }

  /** Returns the match for packets that carry the gateway's DSCP mark. */
  static String fromGateway(NftFamily family) {
    return family.keyword() + " dscp " + GATEWAY_DSCP + " ";
  }

  private void addPolicies(List<ParsedPolicy> policies, long maxSize) {
    policies.forEach(policy -> policy.error().ifPresent(error -> report(policy, error)));
    Map<String, List<ParsedPolicy>> byNamespace =
        policies.stream().collect(Collectors.groupingBy(ParsedPolicy::namespace));
    peers
        .podsOn(node.name())
        .forEach((namespace, pods) ->
            addNamespace(namespace, byNamespace.getOrDefault(namespace, List.of()), pods, maxSize));
  }

  private void addNamespace(
      String namespace, List<ParsedPolicy> policies, List<IndexedPod> pods, long maxSize) {
    NetworkPolicyNftRules rules =
        new NetworkPolicyNftRules(peers, podCidr.family(), maxNamespaceSize);
    Map<PolicyDirection, Set<String>> isolated = new EnumMap<>(PolicyDirection.class);
    for (ParsedPolicy policy : policies) {
      // If its selector fails, a policy isolates the whole namespace.
      List<IndexedPod> selected = pods;
      try {
        selected = pods.stream().filter(member -> policy.selects(member.pod())).toList();
        if (!selected.isEmpty()) {
          rules.add(policy, selected);
        }
      } catch (RuntimeException failure) {
        report(policy, String.valueOf(failure.getMessage()));
      }
      for (PolicyDirection direction : policy.isolates()) {
        Set<String> addresses = isolated.computeIfAbsent(direction, _ -> new HashSet<>());
        selected.forEach(member -> addresses.add(member.pod().address()));
      }
    }
    measure(rules);
    if (size > maxSize) {
      return;
    }
    table.sets().putAll(rules.sets());
    for (PolicyDirection direction : PolicyDirection.values()) {
      for (ConntrackDirection flow : ConntrackDirection.values()) {
        NetworkPolicyNftRules.Key key = new NetworkPolicyNftRules.Key(direction, flow);
        addChain(namespace, key, rules.rules(key), isolated.getOrDefault(direction, Set.of()));
        SortedMap<String, String> verdicts = verdicts(prefix(direction) + flow.suffix);
        pods.forEach(member -> verdicts.putIfAbsent(member.pod().address(), "accept"));
      }
    }
    pods.stream()
        .map(member -> member.pod().address())
        .forEach(address -> verdicts("itself").put(address + " . " + address, "accept"));
  }

  private void measure(NetworkPolicyNftRules rules) {
    namespaceSizes.add(rules.size());
    size +=
        rules.size()
            - rules.sets().entrySet().stream()
                .filter(set -> table.sets().containsKey(set.getKey()))
                .mapToLong(set -> NetworkPolicyNftRules.size(set.getValue()))
                .sum();
  }

  /** Sends the isolated pods of a namespace to a chain with its rules. */
  private void addChain(
      String namespace, NetworkPolicyNftRules.Key key, Set<String> rules, Set<String> isolated) {
    if (!isolated.isEmpty()) {
      String map = prefix(key.direction()) + key.flow().suffix;
      String chain =
          map + "/" + (Names.dnsLabel(namespace).isEmpty() ? namespace : Sha256.hex(namespace));
      List<String> all = Stream.concat(rules.stream(), Stream.of("drop;")).toList();
      table.chains().put(chain, new Chain("", all));
      isolated.forEach(address -> verdicts(map).put(address, "goto " + chain));
    }
  }

  private void report(ParsedPolicy policy, String error) {
    problems.add(
        new ProxySkippedObjectWarning(
            policy.source(),
            "PolicyNotApplied",
            "the policy isolates its pods and allows nothing until it is changed: " + error));
  }

  private void addMaps() {
    String address = family.addressType();
    addMap("itself", address + " . " + address);
    for (PolicyDirection direction : PolicyDirection.values()) {
      for (ConntrackDirection flow : ConntrackDirection.values()) {
        addMap(prefix(direction) + flow.suffix, address);
      }
    }
  }

  private void addMap(String name, String key) {
    table.maps().put(name, new VerdictMap("type " + key + " : verdict;", new TreeMap<>()));
  }

  private SortedMap<String, String> verdicts(String map) {
    return Objects.requireNonNull(table.maps().get(map)).elements();
  }

  private void addBaseChains() {
    List<String> common =
        new ArrayList<>(family == NftFamily.IP6 ? LINK_LOCAL : List.of(IPV4_GROUPS));
    common.add("ct state related accept;");
    for (PolicyDirection direction : PolicyDirection.values()) {
      List<String> rules = new ArrayList<>(node.hook().initialRules);
      rules.addAll(common);
      rules.add("%1$s saddr . %1$s daddr vmap @itself;".formatted(ip));
      rules.add("ct direction reply " + lookup(direction, ConntrackDirection.REPLY));
      rules.add("ct direction reply accept;");
      rules.add(lookup(direction, ConntrackDirection.ORIGINAL));
      addBaseChain("filter-" + prefix(direction), node.hook().hook + " priority filter", rules);
    }
    addBaseChain("filter-input", INPUT, inputRules(common));
    addGatewayChains();
    if (node.scope() != PolicyEnforcementScope.KNOWN_PODS) {
      String others = family == NftFamily.IP6 ? "ip6 saddr != { ::, fe80::/10 } " : "";
      addBaseChain(
          "forged-sources",
          "prerouting priority raw",
          List.of(FROM_BRIDGE + others + ip + " saddr != " + podCidr + " drop;"));
    }
  }

  /** A pod's own node is a peer like any other, except for DNS and replies, such as to probes. */
  private List<String> inputRules(List<String> common) {
    List<String> rules = new ArrayList<>(List.of("iifname \"lo\" accept;"));
    rules.addAll(common);
    rules.add("ct direction reply accept;");
    if (!node.dnsAddress().isEmpty() && IpFamily.of(node.dnsAddress()) == podCidr.family()) {
      rules.add(
          ip + " daddr " + node.dnsAddress() + " meta l4proto { tcp, udp } th dport 53 accept;");
    }
    rules.add(lookup(PolicyDirection.EGRESS, ConntrackDirection.ORIGINAL));
    return rules;
  }

  private void addGatewayChains() {
    String marked = fromGateway(family);
    String own = marked + "fib saddr type local ct direction original ";
    addBaseChain(
        "own-gateway",
        "output priority filter",
        List.of(
            own
                + "oifname != \"lo\" "
                + lookup(PolicyDirection.INGRESS, ConntrackDirection.ORIGINAL)));
    // Runs after the filters and before masquerading, which would give a client a node's address.
    addBaseChain(
        "forged-gateway",
        "postrouting priority 50",
        List.of(marked + "fib saddr type != local " + ip + " dscp set 0;"));
  }

  /** Adds the chain that looks up a pod's verdict, and returns the rule that jumps to it. */
  private String lookup(PolicyDirection direction, ConntrackDirection flow) {
    String map = prefix(direction) + flow.suffix;
    String side = flow.podField(direction);
    String unknown = node.scope() == PolicyEnforcementScope.KNOWN_PODS ? "accept;" : "drop;";
    List<String> rules = List.of(ip + " " + side + " vmap @" + map + ";", unknown);
    table.chains().put("by-" + map, new Chain("", rules));
    return node.scope().match(ip, side, podCidr.toString()) + "goto by-" + map + ";";
  }

  private void addBaseChain(String name, String hook, List<String> rules) {
    table.chains().put(name, baseChain(hook, rules));
  }

  private static Chain baseChain(String hook, List<String> rules) {
    return new Chain("type filter hook " + hook + ";", List.copyOf(rules));
  }

  /** Returns the name prefix of a direction's chains and maps. */
  private static String prefix(PolicyDirection direction) {
    return direction == PolicyDirection.INGRESS ? "ingress" : "egress";
  }
}
