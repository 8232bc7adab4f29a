package kontiki.orchestrator.cli.problems.checks;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.objects.Tolerations;

/** Explains why no node fits a pod, by the nodes that come closest. Not thread-safe. */
final class SchedulingDiagnoser {
  private static final Pattern INSUFFICIENT = Pattern.compile("Insufficient ([\\w./-]*\\w)");
  private static final String CORDON_TAINT = "node.kubernetes.io/unschedulable";

  /** A node is counted for the first filter that rejects it, and these filters run last. */
  private static final List<MessageRule> LATE_FILTERS =
      List.of(
          new MessageRule(
              "anti-affinity rules",
              "pod anti-affinity excludes every node that would fit",
              "add nodes, run fewer replicas, or make the rule preferred; for a rollout, set"
                  + " maxUnavailable"),
          new MessageRule(
              "pod affinity rules",
              "no node runs the pods that the pod's affinity requires",
              "if those pods are in another namespace, set the rule's namespaces; otherwise start"
                  + " them, or correct its selector and topologyKey"),
          new MessageRule(
              "topology spread constraints(?! \\()",
              "the topologySpreadConstraints exclude every node that would fit",
              "add nodes to the other domains, or use whenUnsatisfiable: ScheduleAnyway"),
          new MessageRule(
              "volume node affinity|PersistentVolume's node affinity|volume zone",
              "the node affinity of the pod's PV allows only nodes that the pod cannot run on",
              "'kontiki ctl claims' shows the volume's node: uncordon or start it, or take the"
                  + " volume to another node with 'kontiki ctl move'"),
          new MessageRule(
              "available persistent volumes",
              "no available PV matches the pod's PVC on a node that fits",
              "create a PV with the PVC's StorageClass, size and access modes"),
          new MessageRule(
              "enough free storage",
              "no node has enough free storage for the pod's PVC",
              "request less storage, or add some: 'kontiki ctl disks' shows the free space"),
          new MessageRule(
              "ReadWriteOncePod",
              "another pod uses the ReadWriteOncePod PVC",
              "stop that pod, or give each pod its own PVC"),
          new MessageRule(
              "Too many pods",
              "the nodes run their maximum number of pods",
              "add a node, or raise the kubelet's maxPods"));

  private final SnapshotIndex index;
  private final Map<Object, Optional<Diagnosis>> placements = new HashMap<>();
  private final Set<String> offeredResources = new HashSet<>();

  SchedulingDiagnoser(SnapshotIndex index) {
    this.index = index;
    for (ObjectView node : index.ofKind("Node")) {
      ObjectView offered = node.at("status", "allocatable");
      offered.json().keys().stream()
          .filter(key -> !offered.text(key).equals("0"))
          .forEach(offeredResources::add);
    }
  }

  Diagnosis explain(ObjectView pod, String fullMessage) {
    String message = fullMessage.split(" preemption: ", 2)[0];
    List<ObjectName> pvcs = PodReferences.pvcs(pod);
    Diagnosis diagnosis =
        pvcs.stream()
            .filter(index::isMissing)
            .findFirst()
            .map(pvc -> index.missing(pod, pvc, "so the pod cannot be scheduled"))
            .or(() -> placement(pod).map(one -> withSelectorSource(pod, one)))
            .or(() -> MessageRule.apply(LATE_FILTERS, "", message))
            .or(() -> resources(pod, message))
            .orElseGet(() -> other(pod, message));
    return VolumeChecks.causedByPvcs(diagnosis.withEvidence(message), pod);
  }

  /** Admission can add to the nodeSelector of the template. */
  private Diagnosis withSelectorSource(ObjectView pod, Diagnosis diagnosis) {
    ObjectView template = index.find(index.topOwner(pod)).template().at("spec");
    if (!template.exists()
        || template.at("nodeSelector").equals(pod.at("spec", "nodeSelector"))
        || !diagnosis.summary().contains("nodeSelector")) {
      return diagnosis;
    }
    String runtimeClass = pod.text("spec", "runtimeClassName");
    return runtimeClass.isEmpty()
        ? diagnosis
        : diagnosis.withDetail(
            new Diagnosis(
                "RuntimeClass " + runtimeClass + " probably adds it to the pod",
                "label a node, or change runtimeClassName or the RuntimeClass"));
  }

  private Optional<Diagnosis> resources(ObjectView pod, String message) {
    List<String> scarce =
        MessageRule.matcher(INSUFFICIENT, message)
            .results()
            .map(one -> one.group(1))
            .distinct()
            .toList();
    for (String resource : scarce) {
      if (!offeredResources.isEmpty() && !offeredResources.contains(resource)) {
        return Optional.of(
            new Diagnosis(
                "no node offers " + resource + ", which the pod requests",
                "add a node that has it, check its device plugin, or remove the request"));
      }
    }
    String requests =
        scarce.stream()
            .flatMap(resource ->
                pod.containers().stream().map(one -> one.text("resources", "requests", resource)))
            .filter(one -> !one.isEmpty())
            .collect(Collectors.joining(", "));
    return scarce.isEmpty()
        ? Optional.empty()
        : Optional.of(
                new Diagnosis(
                    "no node has enough free "
                        + String.join(" and ", scarce)
                        + " for the pod's requests"
                        + (requests.isEmpty() ? "" : " (" + requests + ")"),
                    "lower the requests of this or other pods, or add a node"))
            .map(one ->
                new ResourceDiagnoser(index)
                    .insufficient(pod, scarce.getFirst())
                    .map(one::withDetail)
                    .orElse(one));
  }

  private static Diagnosis other(ObjectView pod, String message) {
    if (message.contains("missing required label")) {
      String keys =
          pod.list("spec", "topologySpreadConstraints").stream()
              .map(one -> one.text("topologyKey"))
              .collect(Collectors.joining(" or "));
      return new Diagnosis(
          "the nodes lack the label " + keys + ", which the topologySpreadConstraints need",
          "label the nodes, or correct topologyKey");
    }
    if (message.contains("free ports")) {
      String ports =
          pod.containerPorts().stream()
              .map(one -> one.scalar("hostPort"))
              .filter(one -> !one.isEmpty())
              .collect(Collectors.joining(" or "));
      return new Diagnosis(
          "the hostPort " + ports + " is in use on every node that would fit",
          "use a Service instead of hostPort, or run one replica on each node at most");
    }
    return new Diagnosis(
        "the pod cannot be scheduled: " + MessageRule.after("are available: ", message),
        "change the pod or the nodes so that one fits");
  }

  /** Returns why labels and taints exclude all nodes, if they do. Takes a pod or a DaemonSet. */
  Optional<Diagnosis> placement(ObjectView object) {
    ObjectView spec = object.template().at("spec");
    List<ObjectView> terms =
        spec.list(
            "affinity",
            "nodeAffinity",
            "requiredDuringSchedulingIgnoredDuringExecution",
            "nodeSelectorTerms");
    if (index.ofKind("Node").isEmpty()) {
      return Optional.empty();
    }
    Object key = List.of(spec.at("nodeSelector"), terms, spec.list("tolerations"));
    Optional<Diagnosis> placement =
        placements.computeIfAbsent(key, _ -> placement(object.namespace(), spec, terms));
    if (index.isOverBudget()) {
      placements.remove(key); // Other namespaces must not get a partial result.
    }
    return placement;
  }

  private Optional<Diagnosis> placement(String namespace, ObjectView spec, List<ObjectView> terms) {
    // For Gt, Lt and matchFields, the scheduler's message has to do.
    if (terms.stream()
        .anyMatch(term ->
            term.json().has("matchFields")
                || term.list("matchExpressions").stream()
                    .anyMatch(one -> Set.of("Gt", "Lt").contains(one.text("operator"))))) {
      return Optional.empty();
    }
    List<LabelSelector> selectors =
        (terms.isEmpty() ? List.of(ObjectView.EMPTY) : terms)
            .stream()
                .map(term ->
                    LabelSelector.of(
                        term.json().deepCopy().put("matchLabels", spec.at("nodeSelector").json())))
                .toList();
    List<ObjectView> nodes =
        index
            .untilOverBudget(index.ofKind("Node"))
            .filter(node ->
                selectors.stream().anyMatch(one -> index.matches(namespace, one, node.labels())))
            .toList();
    if (nodes.isEmpty()) {
      String field = terms.isEmpty() ? "nodeSelector" : "node affinity";
      return Optional.of(
          new Diagnosis(
              "no node matches the "
                  + field
                  + " "
                  + selectors.stream()
                      .map(LabelSelector::toString)
                      .collect(Collectors.joining(" or ")),
              "label a node, or correct the " + field));
    }
    List<Toleration> tolerations =
        spec.list("tolerations").stream()
            .map(one ->
                new Toleration(
                    one.text("effect"),
                    one.text("key"),
                    one.text("operator"),
                    null,
                    one.text("value")))
            .toList();
    if (!index.tryCharge(namespace, (long) nodes.size() * tolerations.size())) {
      return Optional.empty();
    }
    // A node that is only temporarily unusable is closer than one that is reserved for other pods.
    ObjectView closest =
        Collections.min(
            nodes,
            Comparator.comparingInt(node ->
                untolerated(node, tolerations)
                    .mapToInt(taint -> isTemporary(taint) ? 1 : 10)
                    .sum()));
    return untolerated(closest, tolerations)
        .min(Comparator.comparing(SchedulingDiagnoser::isTemporary))
        .map(taint -> tainted(closest, taint));
  }

  private static boolean isTemporary(Taint taint) {
    return taint.getKey().startsWith("node.kubernetes.io/");
  }

  private static Stream<Taint> untolerated(ObjectView node, List<Toleration> tolerations) {
    return node.list("spec", "taints").stream()
        .filter(one -> !one.text("effect").equals("PreferNoSchedule"))
        .map(one -> new Taint(one.text("effect"), one.text("key"), null, one.text("value")))
        .filter(taint -> !Tolerations.tolerated(taint, tolerations));
  }

  private static Diagnosis tainted(ObjectView node, Taint taint) {
    if (taint.getKey().equals(CORDON_TAINT)) {
      return new Diagnosis(
              "node " + node.name() + " is cordoned, and no other node is available to the pod",
              "uncordon the node when its maintenance is over")
          .withKey(node.reference(), CORDON_TAINT);
    }
    Diagnosis diagnosis =
        new Diagnosis(
            "the pod does not tolerate the taint %s%s:%s of node %s, and no other node is available to it"
                .formatted(
                    taint.getKey(),
                    taint.getValue().isEmpty() ? "" : "=" + taint.getValue(),
                    taint.getEffect(),
                    node.name()),
            isTemporary(taint)
                ? "check the node's conditions"
                : "add a toleration, or remove the taint");
    return isTemporary(taint)
        ? ClusterChecks.causedByNode(diagnosis, node.reference())
            .causedBy(node.reference(), "KubeNodePressure")
        : diagnosis;
  }
}
