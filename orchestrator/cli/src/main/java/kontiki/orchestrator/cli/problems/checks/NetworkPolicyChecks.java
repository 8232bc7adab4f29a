package kontiki.orchestrator.cli.problems.checks;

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
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Finds NetworkPolicies that select nothing, or that block a connection which the objects show to
 * be wanted. A rule that cannot be decided from labels, such as an ipBlock, is taken to allow it.
 */
final class NetworkPolicyChecks {
  private static final String BLOCKS = "KubeNetworkPolicyBlocks";
  private static final String INGRESS = "Ingress";
  private static final String EGRESS = "Egress";

  /** How selectors see Kontiki's gateway. */
  private static final ObjectView GATEWAY =
      new ObjectView(
          JsonObject.of(
              "kind",
              "Pod",
              "metadata",
              JsonObject.of(
                  "namespace",
                  "kube-system",
                  "labels",
                  JsonObject.of("app.kubernetes.io/name", "kontiki-gateway"))));

  private final SnapshotIndex index;
  private final LabelIndex labels;
  private final Findings found;
  private final DependencyDiagnoser dependencies;
  private final Map<String, List<ObjectView>> policies;
  private final Map<String, ObjectName> unusedPolicies = new HashMap<>();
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
                  "the podSelector "
                      + LabelSelector.of(selector.json())
                      + " matches no pod, so the NetworkPolicy has no effect",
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
              blocker(INGRESS, to.pod(), to, peer -> mayMatchAnyPod(service.namespace(), peer))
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
                blocker(INGRESS, to.pod(), to, peer -> mayMatch(ingress.namespace(), peer, GATEWAY))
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

  private void checkConnection(ObjectView client, String direction, Destination to) {
    ObjectView isolated = direction.equals(EGRESS) ? client : to.pod();
    ObjectView other = direction.equals(EGRESS) ? to.pod() : client;
    // An application often has its own address in its configuration.
    if (index.topOwner(client).equals(index.topOwner(to.pod()))) {
      return;
    }
    blocker(direction, isolated, to, peer -> mayMatch(isolated.namespace(), peer, other))
        .ifPresent(policy -> {
          dependencies.addBlocker(client.reference(), policy.reference());
          found.onDiscard(() -> dependencies.removeBlocker(client.reference()));
          String from =
              index.topOwner(client).typeAndName()
                  + (client.namespace().equals(policy.namespace())
                      ? ""
                      : " in namespace " + client.namespace());
          report(policy, direction, direction.toLowerCase(Locale.ROOT) + " from " + from, to);
        });
  }

  /** If no policy that isolates the pod allows the connection, returns the one with most rules. */
  private Optional<ObjectView> blocker(
      String direction, ObjectView pod, Destination to, Predicate<ObjectView> matchesPeer) {
    List<ObjectView> isolating =
        index
            .untilOverBudget(policies.getOrDefault(pod.namespace(), List.of()))
            .filter(one ->
                matches(pod.namespace(), one.at("spec", "podSelector"), pod.template().labels()))
            .filter(one -> one.at("spec").json().strings("policyTypes").contains(direction))
            .toList();
    boolean allowed =
        pod.isTrue("spec", "hostNetwork")
            || index
                .untilOverBudget(isolating)
                .flatMap(one -> index.untilOverBudget(rules(one, direction)))
                .anyMatch(rule ->
                    allowsPort(pod.namespace(), rule, to)
                        && (peers(rule).isEmpty() || peers(rule).stream().anyMatch(matchesPeer)));
    return allowed || !isolating.stream().allMatch(index::isSettled)
        ? Optional.empty()
        : isolating.stream().max(Comparator.comparingInt(one -> rules(one, direction).size()));
  }

  private static List<ObjectView> rules(ObjectView policy, String direction) {
    return policy.list("spec", direction.toLowerCase(Locale.ROOT));
  }

  private static List<ObjectView> peers(ObjectView rule) {
    return rule.list(rule.json().has("to") ? "to" : "from");
  }

  private boolean allowsPort(String namespace, ObjectView rule, Destination to) {
    List<ObjectView> allowed = rule.list("ports");
    List<ObjectView> declared = to.pod().containerPorts();
    long cost =
        peers(rule).size() + (allowed.size() + 1L) * to.ports().size() * (declared.size() + 1);
    if (!index.tryCharge(namespace, cost)) {
      return false;
    }
    return allowed.isEmpty()
        || to.ports().stream()
            .anyMatch(port ->
                allowed.stream()
                    .anyMatch(one -> {
                      long target = number(port, "targetPort", declared);
                      long first = number(one, "port", declared);
                      return one.text("protocol").equals(port.text("protocol"))
                          && (target == 0
                              || !one.json().has("port")
                              || (first <= target
                                  && target <= Math.max(first, one.number("endPort"))));
                    }));
  }

  /** Returns 0 for a name that the pod does not declare. */
  private static long number(ObjectView port, String field, List<ObjectView> declared) {
    String name = port.text(field);
    return declared.stream()
        .filter(one -> !name.isEmpty() && one.text("name").equals(name))
        .mapToLong(one -> one.number("containerPort"))
        .findFirst()
        .orElse(port.number(field));
  }

  private boolean mayMatch(String namespace, ObjectView peer, ObjectView pod) {
    ObjectView podNamespace = index.find(new ObjectName("Namespace", "", pod.namespace()));
    boolean inNamespace =
        peer.json().has("namespaceSelector")
            ? !podNamespace.exists()
                || matches(namespace, peer.at("namespaceSelector"), podNamespace.labels())
            : namespace.equals(pod.namespace());
    return peer.json().has("ipBlock")
        || (inNamespace && matches(namespace, peer.at("podSelector"), pod.template().labels()));
  }

  private boolean mayMatchAnyPod(String namespace, ObjectView peer) {
    if (peer.json().has("namespaceSelector")) {
      return !index.isComplete("Namespace", "")
          || index
              .untilOverBudget(index.ofKind("Namespace"))
              .anyMatch(one -> matches(namespace, peer.at("namespaceSelector"), one.labels()));
    }
    return peer.json().has("ipBlock")
        || labels.matching(namespace, peer.at("podSelector")).findAny().isPresent();
  }

  private boolean matches(String namespace, ObjectView selector, JsonObject values) {
    return index.matches(namespace, LabelSelector.of(selector.json()), values);
  }

  private void report(ObjectView policy, String direction, String what, Destination to) {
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
    String side = direction.toLowerCase(Locale.ROOT);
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
