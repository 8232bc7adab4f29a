package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.selector.Requirement;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.PagedList;
import org.jspecify.annotations.Nullable;

/** Looks up the objects, owners and warnings of a snapshot. Not thread-safe. */
final class SnapshotIndex {
  /** How long a state that is normal during a rollout or a start must last to be a problem. */
  static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

  /** The grace period of a state for which a component has reported a failure. */
  static final Duration SHORT_GRACE_PERIOD = Duration.ofSeconds(30);

  /** The grace period of a state that usually takes seconds, but sometimes a minute. */
  static final Duration MEDIUM_GRACE_PERIOD = Duration.ofSeconds(90);

  /** The most items of a list that a text names. */
  static final int MAX_LISTED = 8;

  /**
   * The comparisons that a namespace may cause in one check, which would otherwise grow
   * quadratically.
   */
  private static final long BASE_COMPARISONS = 500_000;

  private static final long COMPARISONS_PER_OBJECT = 200;

  /** The longest chain of owners that is followed. ownerReferences may form a cycle. */
  private static final int MAX_OWNER_DEPTH = 8;

  private final Instant now;
  private final Map<ObjectName, ObjectView> objects = new LinkedHashMap<>();
  private final Map<ObjectName, List<ObjectView>> pods = new HashMap<>();
  private final Map<String, List<ObjectView>> byKind = new HashMap<>();
  private final WarningIndex warnings;
  private final PodObservations observations = new PodObservations(this);
  private final Map<String, ObjectView> servicesByAddress = new HashMap<>();
  private final Map<String, ObjectName> webhooks = new HashMap<>();
  private final Map<String, Long> comparisons = new HashMap<>();
  private final Map<String, Long> objectCounts = new HashMap<>();
  private final Map<String, Map<String, List<ObjectView>>> byNamespace = new HashMap<>();
  private final Map<String, Map<String, List<ObjectView>>> byName = new HashMap<>();
  private final ClusterSnapshot snapshot;
  private final Needs needs = new Needs();
  private String checkedNamespace = "";
  private boolean overBudget;

  SnapshotIndex(ClusterSnapshot snapshot) {
    this.snapshot = snapshot;
    now = snapshot.now();
    List<ObjectView> all = snapshot.objects().stream().map(ObjectView::new).toList();
    all.stream()
        .filter(one -> !one.kind().equals("Event"))
        .forEach(one -> objects.put(one.reference(), one));
    objects.forEach((name, object) -> {
      byKind.computeIfAbsent(name.type(), _ -> new ArrayList<>()).add(object);
      objectCounts.merge(name.namespace(), 1L, Long::sum);
      object.list("webhooks").forEach(webhook -> webhooks.put(webhook.text("name"), name));
    });
    warnings = new WarningIndex(all, objects);
    for (ObjectView pod : ofKind("Pod")) {
      owners(pod).forEach(owner -> pods.computeIfAbsent(owner, _ -> new ArrayList<>()).add(pod));
    }
  }

  Instant now() {
    return now;
  }

  /** Returns whether a time is known and at least that long ago. */
  boolean isOlder(@Nullable Instant time, Duration age) {
    return time != null && Duration.between(time, now).compareTo(age) >= 0;
  }

  Collection<ObjectView> all() {
    return objects.values();
  }

  List<ObjectView> ofKind(String kind) {
    return byKind.getOrDefault(kind, List.of());
  }

  List<ObjectView> inNamespace(String kind, String namespace) {
    return byNamespace
        .computeIfAbsent(
            kind, _ -> ofKind(kind).stream().collect(Collectors.groupingBy(ObjectView::namespace)))
        .getOrDefault(namespace, List.of());
  }

  /** Lists the first namespaces that have an object of that kind and name. May be empty. */
  String namespacesWith(ObjectName name) {
    if (!name.namespace().isEmpty() && !snapshot.namespace().isEmpty()) {
      needs.searches.add(
          new Needs.Search(name.type(), PagedList.fieldEquals("metadata.name", name.name())));
    }
    return byName
        .computeIfAbsent(
            name.type(),
            kind -> ofKind(kind).stream().collect(Collectors.groupingBy(ObjectView::name)))
        .getOrDefault(name.name(), List.of())
        .stream()
        .map(ObjectView::namespace)
        .sorted()
        .limit(MAX_LISTED)
        .collect(Collectors.joining(", "));
  }

  private String similar(ObjectName missing) {
    String kind =
        Map.of(
                "Secret",
                "ConfigMap",
                "ConfigMap",
                "Secret",
                "Deployment",
                "StatefulSet",
                "StatefulSet",
                "Deployment",
                "Role",
                "ClusterRole")
            .getOrDefault(missing.type(), "");
    if (find(new ObjectName(
            kind, kind.equals("ClusterRole") ? "" : missing.namespace(), missing.name()))
        .exists()) {
      return "there is a " + kind + " of that name, so the kind may be wrong";
    }
    String namespaces = namespacesWith(missing);
    return namespaces.isEmpty()
        ? ""
        : missing.title() + " exists only in other namespaces: " + namespaces;
  }

  Set<String> kinds() {
    return byKind.keySet();
  }

  /** Returns whether an object has not just been changed, and is not being deleted. */
  boolean isSettled(ObjectView object) {
    return !object.isTerminating()
        && isOlder(object.lastSpecChange(), SHORT_GRACE_PERIOD)
        && !find(new ObjectName("Namespace", "", object.namespace())).isTerminating();
  }

  /** Returns whether all objects of a kind in a namespace were read. */
  boolean isComplete(String kind, String namespace) {
    return isOwn(namespace)
        ? snapshot.completeKinds().contains(kind)
        : snapshot.completeKinds().contains(namespace + "/" + kind);
  }

  private boolean isOwn(String namespace) {
    return namespace.isEmpty()
        || snapshot.namespace().isEmpty()
        || snapshot.namespace().equals(namespace);
  }

  /** Returns false for a namespace of which the snapshot has at most the results of searches. */
  boolean isRead(String namespace) {
    return isOwn(namespace) || isComplete("Pod", namespace);
  }

  PodObservations observations() {
    return observations;
  }

  Needs needs() {
    return needs;
  }

  /** Names the object for whose check the next lookups are made. */
  void startCheck(ObjectView object) {
    checkedNamespace = object.namespace();
  }

  private void need(String namespace) {
    if (!isRead(namespace)
        && (!isComplete("Namespace", "")
            || objects.containsKey(new ObjectName("Namespace", "", namespace)))) {
      needs.namespaces.merge(
          namespace, checkedNamespace.equals(snapshot.namespace()), Boolean::logicalOr);
    }
  }

  /** Returns the Service that has a cluster IP. */
  Optional<ObjectView> serviceAt(String address) {
    if (servicesByAddress.isEmpty()) {
      ofKind("Service").forEach(one -> servicesByAddress.put(one.text("spec", "clusterIP"), one));
    }
    Optional<ObjectView> service = Optional.ofNullable(servicesByAddress.get(address));
    if (service.isEmpty() && !snapshot.namespace().isEmpty()) {
      needs.searches.add(
          new Needs.Search("Service", PagedList.fieldEquals("spec.clusterIP", address)));
    }
    service.ifPresent(one -> need(one.namespace()));
    return service;
  }

  /** Returns whether an object is known not to exist. An empty name refers to nothing. */
  boolean isMissing(ObjectName name) {
    need(name.namespace());
    return !name.name().isEmpty()
        && isComplete(name.type(), name.namespace())
        && !objects.containsKey(name);
  }

  /** Returns the diagnosis that all objects share which refer to a missing one. */
  Diagnosis missing(ObjectView from, ObjectName target, String effect) {
    String where = target.namespace().isEmpty() ? "" : " in namespace " + target.namespace();
    String existing =
        target.kind().endsWith("Class")
            ? ofKind(target.type()).stream()
                .limit(MAX_LISTED)
                .map(ObjectView::name)
                .collect(Collectors.joining(", "))
            : "";
    return new Diagnosis(
            target.title()
                + " does not exist"
                + (target.namespace().equals(from.namespace()) ? "" : where)
                + ", "
                + effect,
            "create the " + target.kind() + where + ", or correct the reference to it")
        .withEvidence(
            existing.isEmpty() ? similar(target) : "the cluster has these classes: " + existing)
        .withKey(target, "missing");
  }

  /**
   * Returns the Service that a DNS name stands for in a namespace, unless it is an external name.
   */
  Optional<ObjectName> serviceOf(String host, String namespace) {
    List<String> parts = List.of(host.split("\\.", -1));
    int svc = parts.indexOf("svc");
    if (svc >= 2 && (host.endsWith(".svc") || host.contains(".svc.cluster.local"))) {
      return Optional.of(new ObjectName("Service", parts.get(svc - 1), parts.get(svc - 2)));
    }
    ObjectName service =
        new ObjectName(
            "Service", parts.size() == 2 ? parts.getLast() : namespace, parts.getFirst());
    return parts.size() == 1 || (parts.size() == 2 && find(service).exists())
        ? Optional.of(service)
        : Optional.empty();
  }

  Optional<ObjectName> webhookConfiguration(String webhook) {
    return Optional.ofNullable(webhooks.get(webhook));
  }

  /**
   * Runs work that {@link #tryCharge charges} comparisons. Returns empty if a charge was refused,
   * because the result is then based on a part of the objects.
   */
  <T> Optional<T> withinBudget(Supplier<T> work) {
    boolean before = overBudget;
    try {
      return Optional.of(work.get()).filter(_ -> !overBudget);
    } finally {
      overBudget = before;
    }
  }

  /**
   * Counts comparisons, and returns whether the namespace's budget allows them. If not, the caller
   * skips them and may return any result, which {@link #withinBudget} discards.
   */
  boolean tryCharge(String namespace, long count) {
    overBudget =
        overBudget
            || comparisons.merge(namespace, count, Long::sum)
                > BASE_COMPARISONS
                    + COMPARISONS_PER_OBJECT * objectCounts.getOrDefault(namespace, 0L);
    return !overBudget;
  }

  /** Returns whether a charge of the current work was refused. */
  boolean isOverBudget() {
    return overBudget;
  }

  /** Streams items until a charge is refused. */
  <T> Stream<T> untilOverBudget(List<T> items) {
    return items.stream().takeWhile(_ -> !overBudget);
  }

  /** Starts counting again, so that one expensive check does not stop the others. */
  void resetCharges() {
    comparisons.clear();
  }

  /** Evaluates a selector, and {@link #tryCharge charges} that to the namespace. */
  boolean matches(String namespace, LabelSelector selector, JsonObject labels) {
    long cost = 1;
    for (Requirement requirement : selector.requirements()) {
      cost += Math.max(1, requirement.values().size());
    }
    return tryCharge(namespace, cost) && selector.matches(labels);
  }

  ObjectView find(ObjectName reference) {
    need(reference.namespace());
    return objects.getOrDefault(reference, ObjectView.EMPTY);
  }

  /** Like {@link #find}, but does not ask for the object's namespace to be read. */
  ObjectView findWithoutReading(ObjectName reference) {
    return objects.getOrDefault(reference, ObjectView.EMPTY);
  }

  /** Returns the pods that an object owns, directly or not. */
  List<ObjectView> podsOf(ObjectView owner) {
    return pods.getOrDefault(owner.reference(), List.of());
  }

  Problem.@Nullable Warning lastWarning(ObjectView object) {
    return warnings(object).findFirst().orElse(null);
  }

  /** Returns the newest first. */
  Stream<Problem.Warning> warnings(ObjectView object) {
    return warnings.of(object);
  }

  Stream<Problem.Warning> warnings(ContainerView container) {
    return warnings.of(container);
  }

  /**
   * Returns why a controller has failed to create something for a while, since its last progress.
   */
  Optional<String> failedCreate(ObjectView owner, Instant progressed) {
    return warnings(owner)
        .filter(one ->
            one.reason().equals("FailedCreate")
                && !one.time().isBefore(progressed)
                && isOlder(progressed, SHORT_GRACE_PERIOD))
        .map(Problem.Warning::message)
        .findFirst();
  }

  ObjectView owner(ObjectView object) {
    return owners(object).stream().findFirst().map(this::find).orElse(ObjectView.EMPTY);
  }

  /** Returns the object itself if it has no owner. */
  ObjectName topOwner(ObjectView object) {
    List<ObjectName> owners = owners(object);
    return owners.isEmpty() ? object.reference() : owners.getLast();
  }

  /** Returns the chain of owners, nearest first. The last one need not be in the snapshot. */
  List<ObjectName> owners(ObjectView object) {
    List<ObjectName> chain = new ArrayList<>();
    ObjectView owner = object.ownerReference();
    while (owner.exists() && chain.size() < MAX_OWNER_DEPTH) {
      // The owner of a mirror pod is its node.
      String namespace = owner.text("kind").equals("Node") ? "" : object.namespace();
      ObjectName reference = new ObjectName(owner.referencedType(), namespace, owner.text("name"));
      if (chain.contains(reference)) {
        break;
      }
      chain.add(reference);
      owner = find(reference).ownerReference();
    }
    return chain;
  }

  /** Returns a problem of severity warning, with the object's top owner and last warning. */
  Problem problem(String name, ObjectView object, Diagnosis diagnosis) {
    return new Problem(
        name,
        Problem.Severity.WARNING,
        object.reference(),
        topOwner(object),
        "",
        diagnosis.summary(),
        null,
        lastWarning(object),
        null,
        diagnosis);
  }

  /** Returns a problem that a condition of the object reports. */
  Problem problem(String name, ObjectView object, ObjectView condition, Diagnosis diagnosis) {
    String cause = condition.explanation();
    return problem(name, object, diagnosis)
        .withCause(cause.isEmpty() ? diagnosis.summary() : cause)
        .withReason(condition.text("reason"))
        .withSince(condition.transition());
  }
}
