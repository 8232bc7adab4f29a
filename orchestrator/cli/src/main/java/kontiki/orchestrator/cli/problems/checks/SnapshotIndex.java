package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.logs.EventFields;
import org.jspecify.annotations.Nullable;

/** Looks up the objects, owners and warnings of a snapshot. Immutable. */
final class SnapshotIndex {
  /** How long a state that is normal during a rollout or a start must last to be a problem. */
  static final Duration GRACE_PERIOD = Duration.ofMinutes(5);

  /** The grace period of a state for which a component has reported a failure. */
  static final Duration SHORT_GRACE_PERIOD = Duration.ofSeconds(30);

  /** The longest chain of owners that is followed. ownerReferences may form a cycle. */
  private static final int MAX_OWNER_DEPTH = 8;

  private final Instant now;
  private final Map<ObjectName, ObjectView> objects = new LinkedHashMap<>();
  private final Map<ObjectName, List<ObjectView>> pods = new HashMap<>();
  private final Map<ObjectName, Problem.Warning> warnings = new HashMap<>();

  SnapshotIndex(ClusterSnapshot snapshot) {
    now = snapshot.now();
    List<ObjectView> all = snapshot.objects().stream().map(ObjectView::new).toList();
    all.stream()
        .filter(one -> !one.kind().equals("Event"))
        .forEach(one -> objects.put(one.reference(), one));
    all.stream().filter(one -> one.kind().equals("Event")).forEach(this::addWarning);
    for (ObjectView pod : ofKind("Pod")) {
      owners(pod).forEach(owner -> pods.computeIfAbsent(owner, _ -> new ArrayList<>()).add(pod));
    }
  }

  private void addWarning(ObjectView event) {
    ObjectView about = event.at("involvedObject");
    ObjectName reference =
        new ObjectName(about.text("kind"), about.text("namespace"), about.text("name"));
    String uid = about.text("uid");
    // Kubelets use the node's name as its UID. Any other UID belongs to an earlier object.
    boolean current =
        uid.isEmpty()
            || uid.equals(reference.name())
            || uid.equals(find(reference).text("metadata", "uid"));
    // Tenants can create events, but those of cluster-scoped objects are in "default".
    boolean ownNamespace =
        event
            .namespace()
            .equals(reference.namespace().isEmpty() ? "default" : reference.namespace());
    if (current && ownNamespace && event.text("type").equals("Warning")) {
      warnings.merge(
          reference,
          new Problem.Warning(
              EventFields.lastSeen(event.json()),
              event.text("reason"),
              event.text("message").strip(),
              EventFields.count(event.json())),
          (one, other) -> other.time().isBefore(one.time()) ? one : other);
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
    return objects.values().stream().filter(one -> one.kind().equals(kind)).toList();
  }

  ObjectView find(ObjectName reference) {
    return objects.getOrDefault(reference, ObjectView.EMPTY);
  }

  /** Returns the pods that an object owns, directly or not. */
  List<ObjectView> podsOf(ObjectView owner) {
    return pods.getOrDefault(owner.reference(), List.of());
  }

  Problem.@Nullable Warning lastWarning(ObjectView object) {
    return warnings.get(object.reference());
  }

  /** Returns the chain of owners, nearest first. The last one need not be in the snapshot. */
  List<ObjectName> owners(ObjectView object) {
    List<ObjectName> chain = new ArrayList<>();
    ObjectView owner = object.ownerReference();
    while (owner.exists() && chain.size() < MAX_OWNER_DEPTH) {
      // The owner of a mirror pod is its node.
      String namespace = owner.text("kind").equals("Node") ? "" : object.namespace();
      ObjectName reference = new ObjectName(owner.text("kind"), namespace, owner.text("name"));
      if (chain.contains(reference)) {
        break;
      }
      chain.add(reference);
      owner = find(reference).ownerReference();
    }
    return chain;
  }

  /** Returns a problem of severity warning, with the object's top owner and last warning. */
  Problem problem(String name, ObjectView object, String cause) {
    List<ObjectName> owners = owners(object);
    ObjectName top = owners.isEmpty() ? object.reference() : owners.getLast();
    return new Problem(
        name,
        Problem.Severity.WARNING,
        object.reference(),
        top,
        "",
        cause,
        null,
        lastWarning(object),
        null);
  }

  /** Returns a problem that a condition of the object reports. */
  Problem problem(String name, ObjectView object, ObjectView condition) {
    String cause = condition.explanation();
    return problem(
            name,
            object,
            cause.isEmpty() ? condition.text("type") + " is " + condition.text("status") : cause)
        .withReason(condition.text("reason"))
        .withSince(condition.transition());
  }
}
