package kontiki.orchestrator.cli.problems.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static kontiki.orchestrator.objects.network.PolicyDirection.EGRESS;
import static kontiki.orchestrator.objects.network.PolicyDirection.INGRESS;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.client.Json;
import kontiki.orchestrator.objects.network.NetworkPolicyRule.Peers;
import kontiki.orchestrator.objects.network.PolicyDirection;
import kontiki.orchestrator.objects.network.PolicyEvaluator;
import kontiki.orchestrator.objects.network.PolicyEvaluator.Match;
import kontiki.orchestrator.objects.network.PolicyEvaluator.Target;
import kontiki.orchestrator.objects.network.PolicyPeerIndex;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;
import kontiki.orchestrator.objects.settings.SettingChecker;

/**
 * Finds NetworkPolicies that select nothing, or that block a connection which the objects show to
 * be wanted. A rule that cannot be decided from labels, such as an ipBlock, is taken to allow it.
 */
final class NetworkPolicyChecks {
  private static final String BLOCKS = "KubeNetworkPolicyBlocks";

  /** The address of a template's pods is not known, and no check here depends on it. */
  private static final String NO_ADDRESS = "0.0.0.0";

  private static final PolicyPod GATEWAY =
      new PolicyPod(
          PolicyPeerIndex.GATEWAY_NAMESPACE,
          PolicyPeerIndex.GATEWAY_LABELS,
          "",
          NO_ADDRESS,
          List.of());

  private final SnapshotIndex index;
  private final LabelIndex labels;
  private final Findings found;
  private final DependencyDiagnoser dependencies;
  private final Map<String, List<ObjectView>> policies;
  private final Map<String, ObjectName> unusedPolicies = new HashMap<>();
  private final Map<String, PolicyEvaluator> evaluators = new HashMap<>();
  private final Set<Object> reported = new HashSet<>();

  /** Ports of a Service, and one of its pods. */
  private record Destination(ObjectView service, ObjectView pod, List<ObjectView> ports) {}

  NetworkPolicyChecks(
      SnapshotIndex index, LabelIndex labels, Findings found, DependencyDiagnoser dependencies) {
    this.index = index;
    this.labels = labels;
    this.found = found;
    this.dependencies = dependencies;
    this.policies =
        index.ofKind("NetworkPolicy").stream()
            .collect(Collectors.groupingBy(ObjectView::namespace));
  }

  void run() {
    found.checkSettled("NetworkPolicy", this::checkSelector);
    // The policies of a network plugin can allow more.
    if (policies.isEmpty()
        || index.kinds().stream().anyMatch(kind -> kind.contains("NetworkPolicy."))) {
      return;
    }
    found.checkSettled("Service", this::checkService);
    found.checkSettled("Ingress", this::checkIngress);
    Stream.of("Deployment", "StatefulSet", "DaemonSet", "CronJob", "Pod")
        .forEach(kind -> found.check(kind, this::checkClient));
  }

  private void checkSelector(ObjectView policy) {
    ObjectView selector = policy.at("spec", "podSelector");
    if (!policy.ownerReference().exists()
        && !labels.inNamespace(policy.namespace()).isEmpty()
        && labels.matching(policy.namespace(), selector).findAny().isEmpty()) {
      unusedPolicies.putIfAbsent(policy.namespace(), policy.reference());
      found.onDiscard(() -> unusedPolicies.remove(policy.namespace(), policy.reference()));
      found.add(
          "KubeSelectorMatchesNothing",
          "",
          policy,
          new Diagnosis(
                  "the podSelector %s matches no pod, so the NetworkPolicy has no effect"
                      .formatted(LabelSelector.of(selector.json())),
                  "correct the selector, or delete the policy")
              .withEvidence(labels.closest(policy.namespace(), selector.at("matchLabels").json())));
    }
  }

  private Optional<Destination> destination(ObjectName name, String port) {
    if (index.isOverBudget()) {
      return Optional.empty();
    }
    ObjectView service = index.find(name);
    List<ObjectView> ports =
        port.isEmpty()
            ? service.list("spec", "ports")
            : Stream.of(ServiceChecks.port(service, port)).filter(ObjectView::exists).toList();
    return labels
        .backends(service)
        .filter(one -> one.isPod() && !ports.isEmpty())
        .findFirst()
        .map(pod -> new Destination(service, pod, ports));
  }

  private void checkService(ObjectView service) {
    if (policies.containsKey(service.namespace()) && ServiceChecks.hasClusterIp(service)) {
      destination(service.reference(), "")
          .ifPresent(to ->
              blocker(INGRESS, to.pod(), to, peers -> maySelectAnyPod(service.namespace(), peers))
                  .ifPresent(policy -> report(policy, INGRESS, "all connections", to)));
    }
  }

  private void checkIngress(ObjectView ingress) {
    if (index
        .find(new ObjectName("IngressClass", "", ingress.text("spec", "ingressClassName")))
        .text("spec", "controller")
        .equals("kontiki.io/gateway")) {
      for (DependencyDiagnoser.Upstream backend : RouteChecks.backends(ingress)) {
        destination(backend.service(), backend.port())
            .ifPresent(to ->
                blocker(
                        INGRESS,
                        to.pod(),
                        to,
                        peers -> maySelect(ingress.namespace(), peers, GATEWAY))
                    .ifPresent(policy ->
                        report(
                            policy,
                            INGRESS,
                            "the gateway's requests for " + ingress.reference().title(),
                            to)));
      }
    }
  }

  private void checkClient(ObjectView client) {
    if (client.text("status", "phase").equals("Succeeded")
        || client.scalar("spec", "replicas").equals("0")
        || client.template().isTrue("spec", "hostNetwork")) {
      return;
    }
    for (DependencyDiagnoser.Upstream upstream : dependencies.upstreams(client)) {
      // Kontiki's own DNS has no pods, and no policy blocks it.
      destination(ServiceChecks.CLUSTER_DNS, "53")
          .ifPresent(to -> checkConnection(client, EGRESS, to));
      destination(upstream.service(), upstream.port())
          .ifPresent(to -> {
            checkConnection(client, EGRESS, to);
            checkConnection(client, INGRESS, to);
          });
    }
  }

  private void checkConnection(ObjectView client, PolicyDirection direction, Destination to) {
    ObjectView isolated = direction == EGRESS ? client : to.pod();
    ObjectView other = direction == EGRESS ? to.pod() : client;
    // An application often has its own address in its configuration.
    if (index.topOwner(client).equals(index.topOwner(to.pod()))) {
      return;
    }
    blocker(
            direction,
            isolated,
            to,
            peers -> maySelect(isolated.namespace(), peers, policyPod(other)))
        .ifPresent(policy -> {
          dependencies.addBlocker(client.reference(), policy.reference());
          found.onDiscard(() -> dependencies.removeBlocker(client.reference()));
          String from =
              index.topOwner(client).typeAndName()
                  + (client.namespace().equals(policy.namespace())
                      ? ""
                      : " in namespace " + client.namespace());
          report(
              policy, direction, direction.name().toLowerCase(Locale.ROOT) + " from " + from, to);
        });
  }

  /** If no policy that isolates the pod allows the connection, returns the one with most rules. */
  private Optional<ObjectView> blocker(
      PolicyDirection direction, ObjectView pod, Destination to, Predicate<Peers> hasPeer) {
    if (!policies.containsKey(pod.namespace()) || pod.isTrue("spec", "hostNetwork")) {
      return Optional.empty();
    }
    PolicyEvaluator evaluator = evaluators.computeIfAbsent(pod.namespace(), this::evaluator);
    PolicyPod server = policyPod(to.pod());
    List<ObjectView> isolating = List.of();
    for (ObjectView port : to.ports()) {
      Optional<Target> target = target(server, port);
      if (target.isEmpty()
          || !index.tryCharge(pod.namespace(), evaluator.cost() + server.ports().size())) {
        return Optional.empty();
      }
      List<Match> matches =
          evaluator.evaluate(
              direction,
              policyPod(pod),
              peers -> !peers.blocks().isEmpty() || hasPeer.test(peers),
              target.get());
      // Only Kontiki is known to deny all traffic for a policy with an error, and it says so
      // itself.
      if (matches.stream().anyMatch(one -> one.allows() || one.error().isPresent())) {
        return Optional.empty();
      }
      isolating =
          matches.stream()
              .map(one ->
                  index.find(pod.sibling("NetworkPolicy", one.policy().getMetadata().getName())))
              .toList();
    }
    return isolating.stream().allMatch(index::isSettled)
        ? isolating.stream().max(Comparator.comparingInt(one -> rules(one, direction).size()))
        : Optional.empty();
  }

  private PolicyEvaluator evaluator(String namespace) {
    return new PolicyEvaluator(
        policies.getOrDefault(namespace, List.of()).stream()
            .map(one -> Json.read(one.json().toString().getBytes(UTF_8), NetworkPolicy.class))
            .toList());
  }

  private static PolicyPod policyPod(ObjectView object) {
    return new PolicyPod(
        object.namespace(),
        SettingChecker.strings(object.template().labels()),
        "",
        NO_ADDRESS,
        object.containerPorts().stream()
            .filter(one -> !one.text("name").isEmpty())
            .map(one ->
                new PolicyPod.NamedPort(
                    one.text("name"),
                    Protocol.of(one.text("protocol")),
                    (int) one.number("containerPort")))
            .toList());
  }

  /** Returns empty for a name that the pod does not declare. */
  private static Optional<Target> target(PolicyPod server, ObjectView port) {
    return server.ports().stream()
        .filter(one -> one.name().equals(port.text("targetPort")))
        .map(PolicyPod.NamedPort::number)
        .findFirst()
        .or(() -> Optional.of((int) port.number("targetPort")).filter(number -> number > 0))
        .map(number -> new Target(Optional.of(server), Protocol.of(port.text("protocol")), number));
  }

  private static List<ObjectView> rules(ObjectView policy, PolicyDirection direction) {
    return policy.list("spec", direction.name().toLowerCase(Locale.ROOT));
  }

  private static List<ObjectView> peers(ObjectView rule) {
    return rule.list(rule.json().has("to") ? "to" : "from");
  }

  /** A namespace that could not be read may have any labels. */
  private boolean maySelect(String policyNamespace, Peers peers, PolicyPod pod) {
    ObjectView namespace = index.find(new ObjectName("Namespace", "", pod.namespace()));
    return (!namespace.exists()
            && peers.selectors().stream().anyMatch(one -> one.getNamespaceSelector() != null))
        || peers.selects(policyNamespace, pod, SettingChecker.strings(namespace.labels()));
  }

  private boolean maySelectAnyPod(String namespace, Peers peers) {
    return peers.selectors().stream()
        .anyMatch(peer -> {
          if (peer.getNamespaceSelector() == null) {
            return labels.matching(namespace, view(peer.getPodSelector())).findAny().isPresent();
          }
          LabelSelector selector = LabelSelector.of(view(peer.getNamespaceSelector()).json());
          return !index.isComplete("Namespace", "")
              || index
                  .untilOverBudget(index.ofKind("Namespace"))
                  .anyMatch(one -> index.matches(namespace, selector, one.labels()));
        });
  }

  private static ObjectView view(Object model) {
    return new ObjectView(kontiki.orchestrator.api.tree.Json.parseObject(Json.write(model)));
  }

  private void report(ObjectView policy, PolicyDirection direction, String what, Destination to) {
    ObjectName service = to.service().reference();
    Object key = List.of(policy.reference(), direction, service);
    if (index.isOverBudget() || !reported.add(key)) {
      return;
    }
    found.onDiscard(() -> reported.remove(key));
    String allowed =
        rules(policy, direction).stream()
            .limit(SnapshotIndex.MAX_LISTED)
            .map(NetworkPolicyChecks::describe)
            .collect(Collectors.joining("; "));
    String side = direction.name().toLowerCase(Locale.ROOT);
    found.add(
        BLOCKS,
        side + "/" + service.name(),
        policy,
        new Diagnosis(
                "%s blocks %s to %s (pod port %s): it allows %s"
                    .formatted(
                        policy.reference().title(),
                        what,
                        service.title(),
                        to.ports().getFirst().scalar("targetPort"),
                        allowed.isEmpty() ? "no " + side : "only " + allowed),
                "if the connection is wanted, add an "
                    + side
                    + " rule with the peer's labels and the pod's port")
            .withKey(policy.reference())
            .involving(service)
            .causedByFirst(
                Stream.ofNullable(unusedPolicies.get(policy.namespace()))
                    .filter(_ -> allowed.isEmpty())));
  }

  private static String describe(ObjectView rule) {
    String peers =
        peers(rule).stream()
            .limit(SnapshotIndex.MAX_LISTED)
            .map(NetworkPolicyChecks::describePeer)
            .collect(Collectors.joining(" or "));
    String ports =
        rule.list("ports").stream()
            .limit(SnapshotIndex.MAX_LISTED)
            .map(one -> one.scalar("port") + "/" + one.text("protocol"))
            .collect(Collectors.joining(", "));
    return ports.isEmpty() ? peers : (peers.isEmpty() ? "port " : peers + " on port ") + ports;
  }

  private static String describePeer(ObjectView peer) {
    LabelSelector pods = LabelSelector.of(peer.at("podSelector").json());
    LabelSelector namespaces = LabelSelector.of(peer.at("namespaceSelector").json());
    String where =
        !peer.json().has("namespaceSelector")
            ? "its namespace"
            : namespaces.isEverything() ? "any namespace" : "namespaces with " + namespaces;
    return peer.at("ipBlock")
        .textOr(
            "cidr", "pods " + (pods.isEverything() ? "" : "with " + pods + " ") + "in " + where);
  }
}
