package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.PodFacts;

/**
 * The facts that nodes have reported, for the checks. One pod stands for all replicas of its owner
 * that are equally ready, so that few nodes are asked. Not thread-safe.
 */
final class PodObservations {
  /** A name that is still looked up has failed within this time. */
  private static final Duration RECENT = Duration.ofMinutes(6);

  private static final int MIN_ATTEMPTS = 3;
  private static final Duration MIN_RUN = Duration.ofMinutes(1);
  private static final int HIGH_THROTTLING_PERCENT = 50;
  private static final int HIGH_PRESSURE_PERCENT = 25;

  private final SnapshotIndex index;
  private final Map<Object, ObjectView> samples = new HashMap<>();

  PodObservations(SnapshotIndex index) {
    this.index = index;
  }

  private static Object replicaKey(ObjectView pod) {
    ObjectView owner = pod.ownerReference();
    return owner.isTrue("controller") && !owner.text("kind").equals("Node")
        ? List.of(pod.sibling(owner.referencedType(), owner.text("name")), pod.isReady())
        : pod.reference();
  }

  /** Returns the oldest such replica, or an empty object if none runs on a node that is up. */
  ObjectView sample(ObjectView pod) {
    if (samples.isEmpty()) {
      samples.put("", ObjectView.EMPTY);
      index.ofKind("Pod").stream()
          .filter(one ->
              !one.text("status", "podIP").isEmpty() && !one.hasFinished() && !one.isTerminating())
          .filter(one -> !ClusterChecks.isDown(index.find(one.node())))
          .sorted(Comparator.comparing(ObjectView::created).thenComparing(ObjectView::name))
          .forEach(one -> samples.putIfAbsent(replicaKey(one), one));
    }
    return pod.isPod() ? samples.getOrDefault(replicaKey(pod), ObjectView.EMPTY) : ObjectView.EMPTY;
  }

  boolean isSample(ObjectView pod) {
    return sample(pod).reference().equals(pod.reference());
  }

  /** Asks for the facts, which a later run then has. */
  void request(ObjectView pod, ObjectView subject, boolean hasSymptom) {
    ObjectView sample = sample(pod);
    if (sample.exists() && !sample.json().has(ObjectTrimmer.FACTS)) {
      index.needs().facts.add(new Needs.Facts(sample.reference(), subject.reference(), hasSymptom));
    }
  }

  /** Returns an empty object if they are not known. */
  ObjectView facts(ObjectView pod) {
    return sample(pod).at(ObjectTrimmer.FACTS);
  }

  /** Says what happens at a port of the pod's own address, in the IP family of another address. */
  PodFacts.PortState port(ObjectView pod, String sameFamily, String protocol, int port) {
    String address =
        sample(pod).list("status", "podIPs").stream()
            .map(one -> one.text("ip"))
            .filter(one -> one.contains(":") == sameFamily.contains(":"))
            .findFirst()
            .orElse(sample(pod).text("status", "podIP"));
    return new PodFacts(facts(pod).json()).port(address, protocol, port);
  }

  /** Returns the names that the pod keeps failing to look up, as it probably wrote them. */
  List<String> failingNames(ObjectView pod) {
    return facts(pod).list("failedLookups").stream()
        .filter(one ->
            one.number("attempts") >= MIN_ATTEMPTS && !index.isOlder(one.time("last"), RECENT))
        .map(one -> one.text("name").replaceFirst("^([^.]+)(\\.svc)?\\.cluster\\.local$", "$1"))
        .toList();
  }

  List<ObjectView> waitingConnections(ObjectView pod) {
    return facts(pod).list("waitingConnections");
  }

  /** Returns a sentence for a container that waits much for the CPU, if it does. */
  Optional<String> throttling(ContainerView container) {
    ObjectView sample = sample(container.pod());
    Instant started =
        sample
            .at("status")
            .named("containerStatuses", container.name())
            .time("state", "running", "startedAt");
    if (started == null || !index.isOlder(started, MIN_RUN)) {
      return Optional.empty();
    }
    long percent =
        100
            * of(container).number("throttledSeconds")
            / Duration.between(started, index.now()).toSeconds();
    return Optional.of(
            "%s was throttled by its CPU limit of %s for %d%% of its time"
                .formatted(
                    container.title(),
                    container.spec().text("resources", "limits", "cpu"),
                    Math.min(100, percent)))
        .filter(_ -> percent >= HIGH_THROTTLING_PERCENT);
  }

  /** The same for "memory" or "io". */
  Optional<String> pressure(ContainerView container, String resource) {
    long percent = of(container).number(resource + "PressurePercent");
    return Optional.of(
            "%s waited for %s for %d%% of the last minute"
                .formatted(container.title(), resource.equals("io") ? "a disk" : resource, percent))
        .filter(_ -> percent >= HIGH_PRESSURE_PERCENT);
  }

  ObjectView of(ContainerView container) {
    return facts(container.pod()).named("containers", container.name());
  }

  /** Describes what is unusual about a pod, as evidence for any of its problems. */
  List<String> describe(ObjectView pod) {
    List<String> lines = new ArrayList<>();
    if (!failingNames(pod).isEmpty()) {
      lines.add("it cannot look up " + String.join(", ", failingNames(pod)));
    }
    if (!waitingConnections(pod).isEmpty()) {
      lines.add(
          "its connections to "
              + PodFacts.describe(waitingConnections(pod).stream().map(ObjectView::json).toList())
              + " get no response");
    }
    for (ContainerView one :
        ContainerView.of(pod).stream().limit(SnapshotIndex.MAX_LISTED).toList()) {
      Stream.of(throttling(one), pressure(one, "memory"), pressure(one, "io"))
          .forEach(line -> line.ifPresent(lines::add));
    }
    return lines;
  }
}
