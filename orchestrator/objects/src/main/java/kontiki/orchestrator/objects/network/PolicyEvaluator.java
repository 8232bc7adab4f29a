package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Evaluates the NetworkPolicies of one namespace for single connections, with the parsed rules and
 * the address sets from which the proxy builds a node's rules. Immutable.
 */
@Internal
public final class PolicyEvaluator {
  /**
   * The other side of a pod's connection.
   *
   * @param address as the pod's node sees it
   * @param namespaces the labels of the peer's namespace, by its name
   * @param gatewayNode the peer's node, if the peer is the gateway
   */
  public record Peer(
      String address,
      Optional<PolicyPod> pod,
      Map<String, Map<String, String>> namespaces,
      Optional<NodeAddresses> gatewayNode) {}

  /**
   * The result of one policy that isolates the pod.
   *
   * @param matchesPeer whether a rule has the peer, with any port
   * @param error why the policy allows nothing
   */
  public record Match(
      NetworkPolicy policy, boolean allows, boolean matchesPeer, Optional<String> error) {}

  /** The port of a connection. Names of ports are those of the server, if that is a pod. */
  public record Target(Optional<PolicyPod> server, Protocol protocol, int port) {
    private boolean isIn(NetworkPolicyRule.Ports ports) {
      return ports.isAll()
          || ports
              .numbers()
              .getOrDefault(protocol, IntervalSet.NONE)
              .contains(IntervalSet.Interval.of(port, port))
          || server.stream()
              .flatMap(pod -> pod.ports().stream())
              .filter(named -> named.number() == port && named.protocol() == protocol)
              .anyMatch(named ->
                  ports.names().contains(new NetworkPolicyRule.PortName(named.name(), protocol)));
    }
  }

  private final List<ParsedPolicy> policies;

  public PolicyEvaluator(Collection<NetworkPolicy> policies) {
    this.policies = new PolicyParser().withinLimits(policies);
  }

  /** Returns the policies that isolate a pod in one direction. */
  public List<NetworkPolicy> isolating(PolicyDirection direction, PolicyPod pod) {
    return selecting(direction, pod).map(ParsedPolicy::source).toList();
  }

  /** Evaluates each policy that isolates a pod. One that allows the connection is enough. */
  public List<Match> evaluate(
      PolicyDirection direction, PolicyPod pod, Peer peer, Protocol protocol, int port) {
    IpFamily family = IpFamily.of(pod.address());
    PolicyPeerIndex index =
        new PolicyPeerIndex(
            family,
            peer.pod().stream().toList(),
            peer.namespaces(),
            peer.gatewayNode().stream().toList());
    IntervalSet.Interval address = PolicyPeerIndex.interval(peer.address());
    Optional<PolicyPod> server =
        direction == PolicyDirection.INGRESS ? Optional.of(pod) : peer.pod();
    return evaluate(
        direction,
        pod,
        peers ->
            index.addresses(peers, pod.namespace(), family).contains(address)
                || index.gateways(peers, pod.namespace(), family).contains(address),
        new Target(server, protocol, port));
  }

  /** The same for a peer whose address is not known. The predicate says which rules have it. */
  public List<Match> evaluate(
      PolicyDirection direction,
      PolicyPod pod,
      Predicate<NetworkPolicyRule.Peers> hasPeer,
      Target target) {
    List<Match> matches = new ArrayList<>();
    for (ParsedPolicy policy : selecting(direction, pod).toList()) {
      List<NetworkPolicyRule> rules =
          policy.rules().stream()
              .filter(rule -> rule.direction() == direction)
              .filter(rule -> rule.peers().isAll() || hasPeer.test(rule.peers()))
              .toList();
      boolean allows = rules.stream().anyMatch(rule -> target.isIn(rule.ports()));
      matches.add(new Match(policy.source(), allows, !rules.isEmpty(), policy.error()));
    }
    return matches;
  }

  /** Returns about how many comparisons one evaluation takes. */
  public long cost() {
    return policies.stream()
        .mapToLong(one -> 1L + one.selectorTerms() + one.rules().size() + one.entries())
        .sum();
  }

  private Stream<ParsedPolicy> selecting(PolicyDirection direction, PolicyPod pod) {
    return policies.stream()
        .filter(policy -> policy.isolates().contains(direction) && policy.selects(pod));
  }
}
