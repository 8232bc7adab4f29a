package kontiki.node.proxy.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import kontiki.node.proxy.rules.NftFamily;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.api.value.Sha256;
import kontiki.orchestrator.objects.network.IntervalSet;
import kontiki.orchestrator.objects.network.NetworkPolicyRule;
import kontiki.orchestrator.objects.network.NetworkPolicyRule.PortName;
import kontiki.orchestrator.objects.network.ParsedPolicy;
import kontiki.orchestrator.objects.network.PolicyDirection;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.IndexedPod;
import kontiki.orchestrator.objects.network.PolicyPeerIndex.PodPort;

/**
 * Builds the nft rules and sets for the policies of one namespace on one node. Each policy rule
 * becomes one nft rule per protocol, which looks up the selected pod, the peer and the port in one
 * set each.
 *
 * <p>A set is named after its content and never changes, because nft 1.0.2 cannot reliably change
 * the intervals of an existing set. Not thread-safe.
 */
final class NetworkPolicyNftRules {
  /** The limit on set elements per namespace and node, after resolving selectors and port names. */
  static final int MAX_SET_ELEMENTS = 50_000;

  /** Loading a set takes about as long as this many elements. */
  private static final int SET_WEIGHT = 25;

  /** Loading an nft rule takes about as long as this many elements. */
  private static final int RULE_WEIGHT = 5;

  private static final int HASH_DIGITS = 32;

  /** Identifies a chain. */
  record Key(PolicyDirection direction, ConntrackDirection flow) {}

  /** The rules of one policy, kept apart until all of them are known to fit. */
  private static final class Draft {
    final Map<String, String> sets = new HashMap<>();
    final Map<Key, Set<String>> rules = new HashMap<>();
    int elements;
  }

  private final PolicyPeerIndex peers;
  private final IpFamily family;
  private final NftFamily nft;
  private final Map<String, String> sets = new HashMap<>();
  private final Map<Key, Set<String>> rules = new HashMap<>();
  private final long maxSize;
  private int elements;
  private long size;

  NetworkPolicyNftRules(PolicyPeerIndex peers, IpFamily family, long maxSize) {
    this.maxSize = maxSize;
    this.peers = peers;
    this.family = family;
    this.nft = NftFamily.of(family);
  }

  /** Returns the set definitions by name. */
  Map<String, String> sets() {
    return sets;
  }

  /** Returns the cost of loading the sets and rules, measured in set elements. */
  long size() {
    return size;
  }

  /** Returns one set's contribution to {@link #size}. */
  static long size(String definition) {
    return SET_WEIGHT + 1 + definition.chars().filter(each -> each == ',').count();
  }

  /** Returns the accept rules of a chain. */
  Set<String> rules(Key key) {
    return rules.getOrDefault(key, Set.of());
  }

  /**
   * Atomically adds everything that a policy allows for the selected pods.
   *
   * @throws IllegalArgumentException if it would exceed {@link #MAX_SET_ELEMENTS} or the maximum
   *     size
   */
  void add(ParsedPolicy policy, List<IndexedPod> selected) {
    Draft draft = new Draft();
    IntervalSet pods = IntervalSet.of(selected.stream().map(IndexedPod::address).toList());
    for (NetworkPolicyRule rule : policy.rules()) {
      add(draft, rule, policy.namespace(), pods);
    }
    long next =
        size
            + draft.sets.values().stream().mapToLong(NetworkPolicyNftRules::size).sum()
            + RULE_WEIGHT * draft.rules.values().stream().mapToLong(Set::size).sum();
    if (next > maxSize) {
      throw new IllegalArgumentException(
          "the node has too many policy rules, and this namespace is among the largest: remove"
              + " rules, peers or ports");
    }
    size = next;
    sets.putAll(draft.sets);
    draft.rules.forEach(
        (key, added) -> rules.computeIfAbsent(key, _ -> new LinkedHashSet<>()).addAll(added));
    elements += draft.elements;
  }

  private void add(Draft draft, NetworkPolicyRule rule, String namespace, IntervalSet pods) {
    PolicyDirection direction = rule.direction();
    IntervalSet peerAddresses = peers.addresses(rule.peers(), namespace, family);
    boolean isIngress = direction == PolicyDirection.INGRESS;
    IntervalSet gateways =
        isIngress ? peers.gateways(rule.peers(), namespace, family) : IntervalSet.NONE;
    Predicate<IndexedPod> isServer =
        isIngress
            ? member -> pods.contains(member.address())
            : member -> rule.peers().isAll() || peerAddresses.contains(member.address());
    List<Function<ConntrackDirection, String>> ports = ports(draft, rule.ports(), isServer);
    List<Function<ConntrackDirection, String>> sources = new ArrayList<>();
    if (rule.peers().isAll()) {
      sources.add(_ -> "");
    } else if (!peerAddresses.isEmpty()) {
      String set = addresses(draft, peerAddresses);
      sources.add(flow -> match(flow.peerField(direction), set));
    }
    if (!gateways.list().stream().allMatch(peerAddresses::contains)) {
      String set = addresses(draft, gateways);
      // Replies are not marked. They pass only if the first packet of the connection was accepted.
      sources.add(flow ->
          (flow == ConntrackDirection.ORIGINAL ? PolicyTableBuilder.fromGateway(nft) : "")
              + match(flow.client, set));
    }
    String selected = addresses(draft, pods);
    for (ConntrackDirection flow : ConntrackDirection.values()) {
      Set<String> chain =
          draft.rules.computeIfAbsent(new Key(direction, flow), _ -> new LinkedHashSet<>());
      String pod = match(flow.podField(direction), selected);
      for (Function<ConntrackDirection, String> source : sources) {
        ports.forEach(port -> chain.add(pod + source.apply(flow) + port.apply(flow) + "accept;"));
      }
    }
  }

  private String match(String field, String operand) {
    return nft.keyword() + " " + field + " " + operand + " ";
  }

  /** Returns one match per protocol, and one for all named ports. */
  private List<Function<ConntrackDirection, String>> ports(
      Draft draft, NetworkPolicyRule.Ports ports, Predicate<IndexedPod> isServer) {
    if (ports.isAll()) {
      return List.of(_ -> "");
    }
    List<Function<ConntrackDirection, String>> matches = new ArrayList<>();
    ports
        .numbers()
        .forEach((protocol, numbers) -> {
          String set = intervals(draft, "ports", "inet_service", numbers.elements(String::valueOf));
          matches.add(flow -> protocol.keyword() + " " + flow.port + " " + set + " ");
        });
    SortedSet<String> named = new TreeSet<>();
    for (PortName name : ports.names()) {
      for (PodPort listener : peers.listeners(name)) {
        if (isServer.test(listener.member())) {
          String address = listener.member().pod().address();
          named.add(address + " . " + name.protocol().keyword() + " . " + listener.number());
          checkElementLimit(named.size());
        }
      }
    }
    if (!named.isEmpty()) {
      String type = "type " + nft.addressType() + " . inet_proto . inet_service;";
      String set = set(draft, "named", type, named);
      matches.add(flow -> match(flow.server + " . meta l4proto . th " + flow.port, set));
    }
    return matches;
  }

  private String addresses(Draft draft, IntervalSet addresses) {
    List<String> texts = addresses.elements(number -> IpAddresses.text(number, family));
    return intervals(draft, "addresses", nft.addressType(), texts);
  }

  /** A single interval needs no set. */
  private String intervals(Draft draft, String kind, String type, List<String> texts) {
    return texts.size() == 1
        ? texts.getFirst()
        : set(draft, kind, "type " + type + "; flags interval;", texts);
  }

  private String set(Draft draft, String kind, String type, Collection<String> texts) {
    String definition = type + " elements = { " + String.join(", ", texts) + " };";
    String name = kind + "-" + Sha256.hex(definition).substring(0, HASH_DIGITS);
    if (!sets.containsKey(name) && draft.sets.put(name, definition) == null) {
      draft.elements += texts.size();
      checkElementLimit(elements + draft.elements);
    }
    return "@" + name;
  }

  private static void checkElementLimit(int elements) {
    if (elements > MAX_SET_ELEMENTS) {
      throw new IllegalArgumentException(
          "the policies of this namespace resolve to more than %d addresses and ports"
              .formatted(MAX_SET_ELEMENTS));
    }
  }
}
