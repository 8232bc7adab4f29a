package kontiki.node.proxy.policy;

import io.fabric8.kubernetes.api.model.networking.v1.IPBlock;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetwork;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.node.proxy.rules.Protocol;
import kontiki.node.proxy.rules.RuleSet;
import kontiki.node.proxy.rules.RuleSet.Chain;
import kontiki.node.proxy.rules.RuleSet.VerdictMap;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Computes the rules that NetworkPolicies mean for the pods of one node: pure, and equal for equal
 * policies and pods. One instance computes one rule set; it is not shared between threads.
 *
 * <p>Every packet is looked up, answers as the connection that they belong to, so a policy also
 * ends connections that are there already, both ways. What the node itself sends to its pods is not
 * forwarded and passes. An address in the node's range that is no known pod's gets and sends
 * nothing: its pod has just started, and its policies are not known yet.
 */
public final class PolicyRules {

  /** The table's name; nobody else writes to it. */
  public static final String TABLE = "kontiki-policies";

  private static final int HASH_DIGITS = 16;

  /**
   * Pods have further addresses on the bridge, by which no policy knows them. What passes is by
   * what neighbours find each other.
   */
  private static final List<String> ON_LINKS =
      List.of(
          "icmpv6 type { nd-router-solicit, nd-router-advert, nd-neighbor-solicit,"
              + " nd-neighbor-advert } accept;",
          "iifname \"" + PodNetwork.BRIDGE + "\" ip6 saddr fe80::/10 drop;",
          "iifname \"" + PodNetwork.BRIDGE + "\" ip6 daddr { fe80::/10, ff00::/8 } drop;");

  /** Where packets are looked at. */
  public enum Where {
    /** What the node passes on. */
    FORWARDED("forward", List.of()),
    /**
     * All that leaves it, but for what it sends itself: IPVS takes packets for the node, and sends
     * them on from there.
     */
    LEAVING("postrouting", List.of("fib saddr type local accept;"));

    private final String hook;
    private final List<String> first;

    Where(String hook, List<String> first) {
      this.hook = hook;
      this.first = first;
    }

    private void look(SortedMap<String, Chain> chains, List<String> rules) {
      chains.put(
          "filter-" + hook,
          new Chain(
              "type filter hook " + hook + " priority filter;",
              Stream.concat(first.stream(), rules.stream()).toList()));
    }
  }

  /** Which way a packet goes in its connection: that says where it has client and server. */
  private enum Flow {
    ORIGINAL("", "saddr", "daddr", "dport"),
    REPLY("-reply", "daddr", "saddr", "sport");

    private final String suffix;
    private final String client;
    private final String server;
    private final String port;

    Flow(String suffix, String client, String server, String port) {
      this.suffix = suffix;
      this.client = client;
      this.server = server;
      this.port = port;
    }
  }

  /** Who may send, or where to. */
  private enum Direction {
    INGRESS("Ingress"),
    EGRESS("Egress");

    /** In {@code policyTypes}. */
    private final String type;

    Direction(String type) {
      this.type = type;
    }

    /** The side of a packet on which the peer is. */
    private String peer(Flow flow) {
      return this == INGRESS ? flow.client : flow.server;
    }

    private String map() {
      return type.toLowerCase(Locale.ROOT);
    }
  }

  /** One entry of a policy's {@code ingress} or {@code egress}; no peers or ports mean all. */
  private record Rule(List<NetworkPolicyPeer> peers, List<NetworkPolicyPort> ports) {}

  private final List<PolicyPod> pods;
  private final PolicyPeers candidates;
  private final PolicyScope scope;
  private final NftFamily family;
  private final String ip;
  private final String byAddress;
  private final SortedMap<String, VerdictMap> maps = new TreeMap<>();
  private final SortedMap<String, Chain> chains = new TreeMap<>();

  private PolicyRules(PolicyPeers candidates, NftFamily family, PolicyScope scope) {
    this.pods = candidates.pods();
    this.candidates = candidates;
    this.scope = scope;
    this.family = family;
    this.ip = family.word();
    this.byAddress = "type " + family.addressType() + " : verdict;";
  }

  /** The table where there are no policies: no packet passes by. */
  private static RuleSet none(NftFamily family) {
    return new RuleSet(family.word(), TABLE, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
  }

  /**
   * The rules of a node in one family of addresses.
   *
   * @param pods of all nodes, by their addresses of this family
   * @param namespaces the labels of each
   * @param range CIDR of this node's pods
   */
  public static RuleSet of(
      Collection<NetworkPolicy> policies,
      List<PolicyPod> pods,
      Map<String, Map<String, String>> namespaces,
      String node,
      String range,
      Where where) {
    return of(policies, new PolicyPeers(pods, namespaces), node, range, where, PolicyScope.RANGE);
  }

  static RuleSet of(
      Collection<NetworkPolicy> policies,
      PolicyPeers candidates,
      String node,
      String range,
      Where where,
      PolicyScope scope) {
    NftFamily family = NftFamily.of(range);
    return policies.isEmpty()
        ? none(family)
        : new PolicyRules(candidates, family, scope).compute(policies, node, range, where);
  }

  /** Those of IPv6 where pods have none but what each link has by itself. */
  public static RuleSet ofLinks(Collection<NetworkPolicy> policies) {
    RuleSet rules = none(NftFamily.IP6);
    if (!policies.isEmpty()) {
      Where.FORWARDED.look(rules.chains(), ON_LINKS);
    }
    return rules;
  }

  private RuleSet compute(
      Collection<NetworkPolicy> policies, String node, String range, Where where) {
    SortedMap<String, String> itself = new TreeMap<>();
    List<PolicyPod> here = pods.stream().filter(pod -> pod.node().equals(node)).toList();
    here.forEach(pod -> itself.put(pod.address() + " . " + pod.address(), "accept"));
    String pair = "type %1$s . %1$s : verdict;".formatted(family.addressType());
    maps.put("itself", new VerdictMap(pair, itself));
    List<String> rules = new ArrayList<>(family == NftFamily.IP6 ? ON_LINKS : List.of());
    rules.add("ct state related accept;");

    rules.add("%1$s saddr . %1$s daddr vmap @itself;".formatted(ip));
    chain("replies", lookups(policies, here, range, Flow.REPLY).toArray(String[]::new));
    rules.add("ct direction reply goto replies;");
    rules.addAll(lookups(policies, here, range, Flow.ORIGINAL));
    where.look(chains, rules);
    return new RuleSet(ip, TABLE, new TreeMap<>(), maps, chains);
  }

  /** The rules that ask the policies of client and server, as far as these are on this node. */
  private List<String> lookups(
      Collection<NetworkPolicy> policies, List<PolicyPod> here, String range, Flow flow) {
    List<String> rules = new ArrayList<>();
    for (Direction direction : Direction.values()) {
      SortedMap<String, String> verdicts = new TreeMap<>();
      here.forEach(pod -> verdicts.put(pod.address(), verdict(pod, policies, direction, flow)));
      String map = direction.map() + flow.suffix;
      String side = direction == Direction.INGRESS ? flow.server : flow.client;
      String unknown = scope == PolicyScope.KNOWN ? "return;" : "drop;";
      maps.put(map, new VerdictMap(byAddress, verdicts));
      chain("by-" + map, ip + " " + side + " vmap @" + map + ";", unknown);
      rules.add(scope.match(ip, side, range) + "jump by-" + map + ";");
    }
    return rules;
  }

  /** Pods for which the same is allowed share a chain, which is named by what it holds. */
  private String verdict(
      PolicyPod pod, Collection<NetworkPolicy> policies, Direction direction, Flow flow) {
    List<NetworkPolicy> meant =
        policies.stream()
            .filter(policy -> policy.getMetadata().getNamespace().equals(pod.namespace()))
            .filter(policy -> types(policy).contains(direction.type))
            .filter(policy -> PolicyPeers.isChosen(policy.getSpec().getPodSelector(), pod.labels()))
            .toList();
    if (meant.isEmpty()) {
      return "return";
    }
    List<String> rules = new ArrayList<>();
    for (NetworkPolicy policy : meant) {
      for (Rule rule : rules(policy, direction)) {
        rules.addAll(allowed(rule, pod, direction, flow));
      }
    }
    List<String> distinct = new ArrayList<>(rules.stream().distinct().sorted().toList());
    distinct.add("drop;");
    String name = name(direction.map(), String.join("\n", distinct));
    chain(name, distinct.toArray(String[]::new));
    return "goto " + name;
  }

  private static List<String> types(NetworkPolicy policy) {
    List<String> types = policy.getSpec().getPolicyTypes();
    if (types != null && !types.isEmpty()) {
      return types;
    }
    return policy.getSpec().getEgress().isEmpty()
        ? List.of(Direction.INGRESS.type)
        : List.of(Direction.INGRESS.type, Direction.EGRESS.type);
  }

  private static List<Rule> rules(NetworkPolicy policy, Direction direction) {
    return direction == Direction.INGRESS
        ? policy.getSpec().getIngress().stream()
            .map(rule -> new Rule(rule.getFrom(), rule.getPorts()))
            .toList()
        : policy.getSpec().getEgress().stream()
            .map(rule -> new Rule(rule.getTo(), rule.getPorts()))
            .toList();
  }

  /** What a rule lets through, as rules of the kernel, each of which returns. */
  private List<String> allowed(Rule rule, PolicyPod pod, Direction direction, Flow flow) {
    String namespace = pod.namespace();
    List<String> peers = new ArrayList<>();
    for (NetworkPolicyPeer peer : rule.peers()) {
      if (peer.getIpBlock() == null) {
        peers.add("%s %s vmap @%s;".formatted(ip, direction.peer(flow), peers(peer, namespace)));
      } else {
        block(peer.getIpBlock(), direction.peer(flow))
            .ifPresent(match -> peers.add(match + "return;"));
      }
    }
    if (rule.peers().isEmpty()) {
      peers.add("return;");
    }
    if (rule.ports().isEmpty()) {
      return peers;
    }
    List<String> allowed = new ArrayList<>();
    for (NetworkPolicyPort port : rule.ports()) {
      Protocol protocol = Protocol.valueOf(Objects.requireNonNullElse(port.getProtocol(), "TCP"));
      String name = port.getPort() == null ? null : port.getPort().getStrVal();
      if (name != null && direction == Direction.EGRESS) {
        allowed.add(
            "%s %s . meta l4proto . th %s vmap @%s;"
                .formatted(ip, flow.server, flow.port, named(rule, namespace, name, protocol)));
      } else {
        for (String match : name == null ? List.of(numbers(port)) : own(pod, name, protocol)) {
          peers.forEach(peer -> allowed.add(protocol(protocol, match, flow) + peer));
        }
      }
    }
    return allowed;
  }

  private static String protocol(Protocol protocol, String ports, Flow flow) {
    return ports.isEmpty()
        ? "meta l4proto " + protocol.word() + " "
        : protocol.word() + " " + flow.port + " " + ports + " ";
  }

  /** One port, some that follow each other, or none for all. */
  private static String numbers(NetworkPolicyPort port) {
    if (port.getPort() == null) {
      return "";
    }
    int first = port.getPort().getIntVal();
    return port.getEndPort() == null ? "" + first : first + "-" + port.getEndPort();
  }

  /** The ports to which the pod that is sent to has given a name. */
  private static List<String> own(PolicyPod pod, String name, Protocol protocol) {
    return pod.ports().stream()
        .filter(port -> port.name().equals(name) && port.protocol() == protocol)
        .map(port -> Integer.toString(port.number()))
        .distinct()
        .toList();
  }

  /** What a range lets through; nothing in the other family than its own. */
  private Optional<String> block(IPBlock block, String side) {
    List<String> except = Objects.requireNonNullElse(block.getExcept(), List.of());
    boolean isOwn =
        Stream.concat(Stream.of(block.getCidr()), except.stream())
            .allMatch(range -> IpAddresses.isCidr(range) && NftFamily.of(range) == family);
    if (!isOwn) {
      return Optional.empty();
    }
    String peer = ip + " " + side + " ";
    StringBuilder match = new StringBuilder();
    if (!block.getCidr().endsWith("/0")) {
      match.append(peer).append(block.getCidr()).append(' ');
    }
    for (String range : except) {
      match.append(peer).append("!= ").append(range).append(' ');
    }
    return Optional.of(match.toString());
  }

  /** The map with the addresses of the pods that a peer chooses. */
  private String peers(NetworkPolicyPeer peer, String namespace) {
    String name = name("peers", PolicyPeers.identity(peer, namespace));
    if (!maps.containsKey(name)) {
      SortedMap<String, String> addresses = new TreeMap<>();
      candidates.chosen(peer, namespace).forEach(pod -> addresses.put(pod.address(), "return"));
      maps.put(name, new VerdictMap(byAddress, addresses));
    }
    return name;
  }

  /** The map with the ports of this name of all pods that a rule chooses. */
  private String named(Rule rule, String namespace, String port, Protocol protocol) {
    List<String> identities =
        rule.peers().stream().map(peer -> PolicyPeers.identity(peer, namespace)).sorted().toList();
    String name = name("named", port + "/" + protocol + "/" + identities);
    if (!maps.containsKey(name)) {
      Stream<PolicyPod> chosen =
          rule.peers().isEmpty()
              ? pods.stream()
              : rule.peers().stream().flatMap(peer -> candidates.chosen(peer, namespace));

      SortedMap<String, String> elements = new TreeMap<>();
      chosen.forEach(pod ->
          own(pod, port, protocol)
              .forEach(number ->
                  elements.put(
                      pod.address() + " . " + protocol.word() + " . " + number, "return")));
      String type = "type " + family.addressType() + " . inet_proto . inet_service : verdict;";
      maps.put(name, new VerdictMap(type, elements));
    }
    return name;
  }

  private static String name(String kind, String content) {
    return kind + "-" + Sha256.hex(content).substring(0, HASH_DIGITS);
  }

  private void chain(String name, String... rules) {
    chains.put(name, new Chain("", List.of(rules)));
  }
}
