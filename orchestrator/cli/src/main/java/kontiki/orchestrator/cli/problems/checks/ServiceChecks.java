package kontiki.orchestrator.cli.problems.checks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.LabelSelector;

/**
 * Checks that each Service with a selector has a ready pod. Pods and workloads that are starting or
 * scaled to zero have no problem of their own, so their Services have none either.
 */
final class ServiceChecks {
  /** In Kontiki, the nodes serve this Service themselves unless it has pods. */
  private static final ObjectName CLUSTER_DNS =
      new ObjectName("Service", "kube-system", "kube-dns");

  private record Label(String namespace, String key, String value) {}

  private final SnapshotIndex index;
  private final Set<ObjectName> failing;

  /** The pods that have not finished, and the workloads, by each label of their pods. */
  private final Map<Label, List<ObjectView>> byLabel = new HashMap<>();

  ServiceChecks(SnapshotIndex index, List<Problem> podAndWorkloadProblems) {
    this.index = index;
    this.failing = podAndWorkloadProblems.stream().map(Problem::object).collect(Collectors.toSet());
    for (ObjectView object : index.all()) {
      // An old ReplicaSet keeps labels that its Deployment may no longer have.
      if (!List.of("Succeeded", "Failed").contains(object.text("status", "phase"))
          && !object.ownerReference().text("kind").equals("Deployment")) {
        labels(object.namespace(), podLabels(object))
            .forEach(label -> byLabel.computeIfAbsent(label, _ -> new ArrayList<>()).add(object));
      }
    }
  }

  private static boolean isPod(ObjectView object) {
    return object.kind().equals("Pod");
  }

  private static ObjectView podLabels(ObjectView object) {
    return (isPod(object) ? object : object.at("spec", "template")).at("metadata", "labels");
  }

  private static Stream<Label> labels(String namespace, ObjectView map) {
    return map.json().keys().stream().map(key -> new Label(namespace, key, map.text(key)));
  }

  List<Problem> run() {
    return index.ofKind("Service").stream()
        .filter(service ->
            !service.isTerminating()
                && service.at("spec", "selector").exists()
                && !service.text("spec", "type").equals("ExternalName")
                && index.isOlder(
                    WorkloadChecks.lastSpecChange(service), SnapshotIndex.SHORT_GRACE_PERIOD))
        .flatMap(service -> check(service).stream())
        .toList();
  }

  private Optional<Problem> check(ObjectView service) {
    LabelSelector selector = LabelSelector.ofMap(service.at("spec", "selector").json());
    List<ObjectView> matching =
        labels(service.namespace(), service.at("spec", "selector"))
            .map(label -> byLabel.getOrDefault(label, List.of()))
            .min(Comparator.comparingInt(List::size))
            .orElseThrow()
            .stream()
            .filter(one -> selector.matches(podLabels(one).json()))
            .toList();
    if (matching.isEmpty() && !service.reference().equals(CLUSTER_DNS)) {
      return Optional.of(
          problem(service, "NoPods", "the selector " + selector + " matches no pod"));
    }
    List<ObjectView> pods = matching.stream().filter(ServiceChecks::isPod).toList();
    if (pods.stream().anyMatch(pod -> isEndpoint(pod, service))) {
      return Optional.empty();
    }
    return matching.stream()
        .map(ObjectView::reference)
        .filter(failing::contains)
        .findFirst()
        .map(first ->
            pods.isEmpty()
                ? problem(
                    service,
                    "NoPods",
                    "the selector %s matches %s, which has no pods"
                        .formatted(selector, first.typeAndName()))
                : problem(
                    service,
                    "PodsNotReady",
                    "its pods are not ready: 0 of %d with the labels %s"
                        .formatted(pods.size(), selector)));
  }

  private static boolean isEndpoint(ObjectView pod, ObjectView service) {
    return service.isTrue("spec", "publishNotReadyAddresses")
        ? !pod.text("status", "podIP").isEmpty()
        : pod.condition("Ready", "True").exists() && !pod.isTerminating();
  }

  private Problem problem(ObjectView service, String reason, String cause) {
    return index.problem("KubeServiceWithoutEndpoints", service, cause).withReason(reason);
  }
}
