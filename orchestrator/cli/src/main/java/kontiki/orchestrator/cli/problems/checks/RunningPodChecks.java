package kontiki.orchestrator.cli.problems.checks;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.objects.PodFacts;

/**
 * Reports what is wrong with pods that are ready, from the facts of their nodes. What may be
 * intended, or does no harm to every application, is only a note.
 */
record RunningPodChecks(SnapshotIndex index, Findings found, DependencyDiagnoser dependencies) {
  private static final String CANNOT_CONNECT = "KubePodCannotConnect";

  void run() {
    found.check(
        "Pod",
        pod -> {
          if (found.has(pod.reference())) {
            observed().request(pod, pod, true);
          } else if (pod.isReady() && observed().isSample(pod)) {
            List<ContainerView> containers =
                ContainerView.of(pod).stream()
                    .filter(one -> one.state("running").exists())
                    .limit(SnapshotIndex.MAX_LISTED)
                    .toList();
            observed().request(pod, pod, containers.stream().anyMatch(this::mayBeOutdated));
            checkConnections(pod);
            containers.forEach(this::checkLog);
            containers.forEach(this::checkConfiguration);
            containers.forEach(this::checkDelays);
          }
        });
  }

  private PodObservations observed() {
    return index.observations();
  }

  private void checkConnections(ObjectView pod) {
    Optional<Diagnosis> symptom =
        failedLookup(pod).or(() -> waitingConnection(pod)).or(() -> ownLoopback(pod));
    if (dependencies.isBlocked(pod) && !dependencies.upstreams(pod).isEmpty()) {
      Diagnosis attempts =
          new Diagnosis("the pod cannot connect to a Service", "check the address");
      found.add(CANNOT_CONNECT, "", pod, dependencies.explain(pod, symptom.orElse(attempts)));
    } else {
      symptom.ifPresent(one -> note(CANNOT_CONNECT, pod, dependencies.explain(pod, one)));
    }
  }

  private Optional<Diagnosis> failedLookup(ObjectView pod) {
    return observed().failingNames(pod).stream()
        .findFirst()
        .map(name ->
            new Diagnosis(
                "the pod keeps failing to look up the DNS name " + name,
                "correct the name; for one outside the cluster, check the nodes' name servers"));
  }

  private Optional<Diagnosis> waitingConnection(ObjectView pod) {
    return observed().waitingConnections(pod).stream()
        .findFirst()
        .map(remote -> IpAddresses.withPort(remote.text("address"), remote.number("port")))
        .map(address ->
            new Diagnosis(
                "the pod's connections to " + address + " get no response",
                "find out where they are dropped: kontiki ctl reach pod/%s %s -n %s"
                    .formatted(pod.name(), address, pod.namespace())));
  }

  private Optional<Diagnosis> ownLoopback(ObjectView pod) {
    PodFacts facts = new PodFacts(observed().facts(pod).json());
    if (observed().facts(pod).number("failedConnections")
        < DependencyDiagnoser.MIN_FAILED_CONNECTIONS) {
      return Optional.empty();
    }
    return index.find(index.topOwner(pod)).template().list(ObjectTrimmer.ADDRESSES).stream()
        .filter(one -> ObjectTrimmer.LOCALHOST.contains(one.text("host")))
        .map(one -> one.text("port"))
        .filter(port ->
            !port.isEmpty()
                && facts.port("127.0.0.1", "TCP", Integer.parseInt(port)).listening()
                    == PodFacts.Listening.NO)
        .findFirst()
        .map(port ->
            new Diagnosis(
                "the pod's connections fail, probably because it is configured to use localhost:"
                    + port
                    + ", which is the pod itself, where nothing listens on that port",
                "configure the name of the server's Service instead"));
  }

  private void checkLog(ContainerView container) {
    String line = observed().of(container).text(ObjectTrimmer.REPEATED_ERROR);
    if (line.isEmpty() || found.has(container.pod().reference())) {
      return;
    }
    Diagnosis error = new Diagnosis(container.title() + " keeps logging an error", "");
    new LogLineDiagnoser(index, dependencies, container)
        .explainWhileReady(line)
        .ifPresent(cause ->
            note(CANNOT_CONNECT, container.pod(), error.withDetail(cause).withEvidence(line)));
  }

  private void checkConfiguration(ContainerView container) {
    boolean isCompared = observed().of(container).json().has("outdatedSources");
    ObjectView pod = container.pod();
    ObjectName owner = index.topOwner(pod);
    for (ObjectName source : outdatedSources(index, container)) {
      // Tools that restart pods after a change need a moment.
      if (!index.find(source).exists() || index.isSettled(index.find(source))) {
        Diagnosis diagnosis =
            new Diagnosis(
                "%s changed after %s started, which %s the old values, because env and subPath mounts are not updated"
                    .formatted(
                        source.title(),
                        container.title(),
                        isCompared ? "still has" : "probably has"),
                Set.of("Deployment", "StatefulSet", "DaemonSet").contains(owner.type())
                    ? "restart the pods: kontiki ctl rollout restart %s -n %s"
                        .formatted(owner.typeAndName(), owner.namespace())
                    : "create the pod again");
        note("KubePodConfigOutdated", pod, diagnosis.withKey(owner, source).involving(source));
      }
    }
  }

  /** Returns what the kubelet has found by comparing values, or else what has changed. */
  static List<ObjectName> outdatedSources(SnapshotIndex index, ContainerView container) {
    ObjectView facts = index.observations().of(container);
    return facts.json().has("outdatedSources")
        ? facts.list("outdatedSources").stream()
            .map(one -> container.pod().sibling(one.text("kind"), one.text("name")))
            .distinct()
            .toList()
        : changedSources(index, container);
  }

  private static List<ObjectName> changedSources(SnapshotIndex index, ContainerView container) {
    Instant started = container.state("running").time("startedAt");
    return sourcesReadAtStart(container)
        .filter(source -> started != null && index.find(source).lastSpecChange().isAfter(started))
        .limit(SnapshotIndex.MAX_LISTED)
        .toList();
  }

  /** Times have whole seconds, so a change in the second of the start may have come after it. */
  private boolean mayBeOutdated(ContainerView container) {
    Instant started = container.state("running").time("startedAt");
    return !changedSources(index, container).isEmpty()
        || sourcesReadAtStart(container)
            .map(index::find)
            .anyMatch(source ->
                source.lastSpecChange().equals(started) && source.created().isBefore(started));
  }

  private static Stream<ObjectName> sourcesReadAtStart(ContainerView container) {
    return Stream.concat(
            container.envSources(),
            container.mounts().filter(one -> !one.text("subPath").isEmpty()).map(container::source))
        .distinct();
  }

  private void checkDelays(ContainerView container) {
    ObjectView pod = container.pod();
    observed()
        .throttling(container)
        .ifPresent(text ->
            note("CPUThrottlingHigh", pod, new Diagnosis(text, "raise or remove the CPU limit")));
    observed()
        .pressure(container, "memory")
        .map(text -> new Diagnosis(text, "raise its memory limit, or free memory on the node"))
        .or(() ->
            observed()
                .pressure(container, "io")
                .map(text ->
                    new Diagnosis(text, "check the load and the speed of the node's disks")))
        .ifPresent(diagnosis -> note("KubeContainerPressure", pod, diagnosis));
  }

  private void note(String name, ObjectView pod, Diagnosis diagnosis) {
    found.add(
        index.problem(name, pod, diagnosis).withWarning(null).withSeverity(Problem.Severity.INFO));
  }
}
