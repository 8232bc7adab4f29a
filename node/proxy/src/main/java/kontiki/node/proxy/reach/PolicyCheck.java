package kontiki.node.proxy.reach;

import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.network.PodNetworkPlan.NodeNetwork;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.LabelSelectors;
import kontiki.orchestrator.objects.network.IpAddressParser;
import kontiki.orchestrator.objects.network.PolicyDirection;
import kontiki.orchestrator.objects.network.PolicyEvaluator;
import kontiki.orchestrator.objects.network.PolicyEvaluator.Match;
import kontiki.orchestrator.objects.network.PolicyEvaluator.Peer;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * Checks the NetworkPolicies on both sides of a connection, after a Service has chosen the
 * endpoint. Not thread-safe.
 */
final class PolicyCheck {
  private static final String NAME_LABEL = "kubernetes.io/metadata.name";

  /** Labels that differ between the pods or revisions of a workload. */
  private static final Pattern GENERATED_LABEL =
      Pattern.compile(
          "pod-template-.*|controller-revision-hash|.*controller-uid|.*/pod-name|.*-index");

  private final ClusterNetwork network;
  private final Protocol protocol;
  private final Map<String, PolicyEvaluator> evaluators = new HashMap<>();

  PolicyCheck(ClusterNetwork network, Protocol protocol) {
    this.network = network;
    this.protocol = protocol;
  }

  Trace egress(Client client, String address, int port) {
    IpFamily family = IpFamily.of(address);
    return client
        .pod()
        .flatMap(pod -> PolicyPod.of(pod, family))
        .map(pod ->
            check(
                PolicyDirection.EGRESS,
                pod,
                port,
                peers ->
                    network
                        .podAt(address)
                        .flatMap(server -> PolicyPod.of(server, family))
                        .map(server -> podPeer(server, peers))
                        .orElseGet(() -> addressPeer(address))))
        .orElse(Trace.EMPTY);
  }

  /** Checks a connection to a name outside the cluster, whose address is not known. */
  Trace egressToExternalName(Client client, int port) {
    String address = client.usable(Client.PUBLIC_ADDRESSES).getFirst();
    return client
        .pod()
        .flatMap(pod -> PolicyPod.of(pod, IpFamily.of(address)))
        .map(pod ->
            Trace.attempt(
                Stage.EGRESS,
                () -> {
                  Trace trace = check(PolicyDirection.EGRESS, pod, port, _ -> addressPeer(address));
                  return hasIpBlock(peers(PolicyDirection.EGRESS, pod))
                      ? trace.atWorst(Trace.Result.UNKNOWN)
                      : trace;
                }))
        .orElse(Trace.EMPTY);
  }

  Trace ingress(Client client, PolicyPod server, int port) {
    boolean isLocal = client.node().equals(server.node());
    if (client.type() == Client.Type.HOST_NETWORK && isLocal) {
      return Trace.passed(
          Stage.INGRESS, "Policies do not apply to connections from the pod's own node.");
    }
    if (client.type() == Client.Type.GATEWAY) {
      return check(
          PolicyDirection.INGRESS, server, port, peers -> gatewayPeer(client, server, peers));
    }
    // A node filters before it masquerades, so its own pods' policies see the client's address.
    if (!isLocal && (client.isMasqueraded() || client.type() == Client.Type.HOST_NETWORK)) {
      Trace trace =
          check(
              PolicyDirection.INGRESS,
              server,
              port,
              _ -> addressPeer(network.sourceAddress(client.node(), server)));
      return trace.result() == Trace.Result.BLOCKED && client.type() != Client.Type.HOST_NETWORK
          ? masqueraded(trace.steps().getFirst())
          : trace;
    }
    return check(
        PolicyDirection.INGRESS,
        server,
        port,
        peers ->
            client
                .pod()
                .flatMap(pod -> PolicyPod.of(pod, IpFamily.of(server.address())))
                .map(pod -> podPeer(pod, peers))
                .orElseGet(() -> addressPeer(client.addressFor(server.address()))));
  }

  /** A rule for the node's address would allow every external client, so it is not suggested. */
  private static Trace masqueraded(Trace.Step blocked) {
    return blocked.restate(
        Stage.INGRESS,
        blocked.message() + " That is the address of the node that forwards the connection.",
        "Set the Service's externalTrafficPolicy to Local, so that policies see the client's"
            + " address. From a pod, use the ClusterIP.");
  }

  private static Peer addressPeer(String address) {
    return new Peer(address, Optional.empty(), Map.of(), Optional.empty());
  }

  private Peer podPeer(PolicyPod pod, List<NetworkPolicyPeer> peers) {
    return new Peer(
        pod.address(), Optional.of(pod), labels(pod.namespace(), peers), Optional.empty());
  }

  private Peer gatewayPeer(Client gateway, PolicyPod server, List<NetworkPolicyPeer> peers) {
    Map<String, Map<String, String>> labels = labels(PolicyPeerIndex.GATEWAY_NAMESPACE, peers);
    if (!hasIpBlock(peers)) {
      // Selectors match the gateway on any node.
      String address = IpFamily.of(server.address()).among(Client.PUBLIC_ADDRESSES).getFirst();
      return new Peer(
          address,
          Optional.empty(),
          labels,
          Optional.of(new NodeNetwork("", List.of(), List.of(address), "")));
    }
    String node =
        gateway.addresses().stream()
            .flatMap(address -> network.nodeAt(address).stream())
            .findFirst()
            .orElseThrow(() ->
                new ClusterReader.UnreadableException(
                    "a policy has an ipBlock, and the gateway's node is not known"));
    return new Peer(
        network.sourceAddress(node, server),
        Optional.empty(),
        labels,
        Optional.of(network.nodeNetwork(node)));
  }

  private static boolean hasIpBlock(List<NetworkPolicyPeer> peers) {
    return peers.stream().anyMatch(peer -> peer.getIpBlock() != null);
  }

  /** Reads a Namespace only if a selector needs more than its name, because tenants may not. */
  private Map<String, Map<String, String>> labels(String namespace, List<NetworkPolicyPeer> peers) {
    boolean isNameEnough =
        peers.stream()
            .flatMap(peer -> Stream.ofNullable(peer.getNamespaceSelector()))
            .flatMap(selector ->
                Stream.concat(
                    selector.getMatchLabels().keySet().stream(),
                    selector.getMatchExpressions().stream().map(LabelSelectorRequirement::getKey)))
            .allMatch(NAME_LABEL::equals);
    return Map.of(
        namespace,
        isNameEnough
            ? Map.of(NAME_LABEL, namespace)
            : network
                .reader()
                .find(Namespace.class, ClusterReader.ALL, namespace)
                .map(LabelSelectors::labels)
                .orElse(Map.of()));
  }

  private PolicyEvaluator evaluator(PolicyPod pod) {
    return evaluators.computeIfAbsent(
        pod.namespace(),
        namespace -> new PolicyEvaluator(network.reader().list(NetworkPolicy.class, namespace)));
  }

  private List<NetworkPolicyPeer> peers(PolicyDirection direction, PolicyPod pod) {
    return evaluator(pod).isolating(direction, pod).stream()
        .flatMap(policy -> Stream.ofNullable(policy.getSpec()))
        .flatMap(spec ->
            direction == PolicyDirection.INGRESS
                ? spec.getIngress().stream().flatMap(rule -> rule.getFrom().stream())
                : spec.getEgress().stream().flatMap(rule -> rule.getTo().stream()))
        .toList();
  }

  private Trace check(
      PolicyDirection direction,
      PolicyPod pod,
      int port,
      Function<List<NetworkPolicyPeer>, Peer> findPeer) {
    boolean isIngress = direction == PolicyDirection.INGRESS;
    Stage stage = isIngress ? Stage.INGRESS : Stage.EGRESS;
    return Trace.attempt(
        stage,
        () -> {
          network.reader().checkTimeout();
          if (evaluator(pod).isolating(direction, pod).isEmpty()) {
            return Trace.passed(
                stage, "No NetworkPolicy isolates the " + (isIngress ? "destination." : "client."));
          }
          Peer peer = findPeer.apply(peers(direction, pod));
          if (peer.address().equals(pod.address())) {
            return Trace.passed(stage, "Policies do not apply to a pod's connections to itself.");
          }
          List<Match> matches = evaluator(pod).evaluate(direction, pod, peer, protocol, port);
          String traffic =
              "%s port %d %s %s"
                  .formatted(protocol, port, isIngress ? "from" : "to", describe(peer));
          Match closest =
              Collections.max(
                  matches,
                  Comparator.comparing(Match::allows)
                      .thenComparing(Match::matchesPeer)
                      .thenComparing(match -> match.error().isPresent()));
          String name = "NetworkPolicy " + Store.key(closest.policy());
          if (closest.allows()) {
            return Trace.passed(stage, name + " allows " + traffic + ".").about(closest.policy());
          }
          String message =
              "%s isolates the %s, and no rule allows %s.%s"
                  .formatted(
                      name,
                      isIngress ? "destination" : "client",
                      traffic,
                      closest.matchesPeer()
                          ? " A rule has this peer, but other ports; policies see the targetPort,"
                              + " not a Service's port."
                          : "");
          String fix =
              closest
                  .error()
                  .map(error -> "Fix the policy, which allows nothing: " + error + ".")
                  .orElseGet(() ->
                      "To allow it, add this to spec.%s of a policy that selects the pod:\n- %s:\n  - %s\n  ports: [{protocol: %s, port: %d}]"
                          .formatted(
                              isIngress ? "ingress" : "egress",
                              isIngress ? "from" : "to",
                              yaml(peer, pod.namespace()),
                              protocol,
                              port));
          return Trace.blocked(stage, message, fix)
              .about(closest.policy())
              .about(matches.stream().map(Match::policy).toList());
        });
  }

  private static String describe(Peer peer) {
    if (peer.gatewayNode().isPresent()) {
      return "the gateway";
    }
    return peer.pod()
        .map(pod ->
            "pods with %s in namespace %s"
                .formatted(
                    stableLabels(pod).isEmpty()
                        ? "no labels"
                        : ClusterReader.selector(stableLabels(pod)),
                    pod.namespace()))
        .orElse(
            Client.PUBLIC_ADDRESSES.contains(peer.address())
                ? "an arbitrary public address"
                : peer.address());
  }

  private static Map<String, String> stableLabels(PolicyPod pod) {
    Map<String, String> labels = new TreeMap<>(pod.labels());
    labels.keySet().removeIf(GENERATED_LABEL.asMatchPredicate());
    return labels;
  }

  private static String yaml(Peer peer, String policyNamespace) {
    if (peer.gatewayNode().isEmpty() && peer.pod().isEmpty()) {
      return "ipBlock: {cidr: \"%s\"}"
          .formatted(
              Client.PUBLIC_ADDRESSES.contains(peer.address())
                  ? "CIDR"
                  : IpAddressParser.addressCidr(peer.address()));
    }
    String namespace =
        peer.pod().map(PolicyPod::namespace).orElse(PolicyPeerIndex.GATEWAY_NAMESPACE);
    Map<String, String> labels =
        peer.pod().map(PolicyCheck::stableLabels).orElse(PolicyPeerIndex.GATEWAY_LABELS);
    return "podSelector: "
        + (labels.isEmpty() ? "{}  # all pods of the namespace" : yaml(labels))
        + (namespace.equals(policyNamespace)
            ? ""
            : "\n    namespaceSelector: " + yaml(Map.of(NAME_LABEL, namespace)));
  }

  private static String yaml(Map<String, String> labels) {
    return labels.entrySet().stream()
        .map(label -> "%s: \"%s\"".formatted(label.getKey(), label.getValue()))
        .collect(Collectors.joining(", ", "{matchLabels: {", "}}"));
  }
}
