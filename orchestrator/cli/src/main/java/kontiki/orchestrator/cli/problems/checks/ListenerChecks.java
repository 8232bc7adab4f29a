package kontiki.orchestrator.cli.problems.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.objects.PodFacts;

/** Compares the target ports of a Service with the sockets that its ready pods listen on. */
record ListenerChecks(SnapshotIndex index, Findings found, InvolvedObjects involved) {
  private static final int MAX_WORKLOADS = 4;
  private static final int MAX_PORTS = 32;

  private record Port(
      ObjectView pod, ObjectView ofService, String number, PodFacts.PortState state) {
    boolean isServed() {
      return state.listening() == PodFacts.Listening.YES;
    }
  }

  /** Returns false if the sockets are not known, so that only the declared ports can be checked. */
  boolean check(ObjectView service, List<ObjectView> pods) {
    if (!ServiceChecks.hasClusterIp(service)) {
      return false;
    }
    Map<ObjectName, ObjectView> samples = new LinkedHashMap<>();
    pods.stream()
        .filter(ObjectView::isReady)
        .map(index.observations()::sample)
        .filter(ObjectView::exists)
        .takeWhile(_ -> samples.size() < MAX_WORKLOADS)
        .forEach(sample -> samples.put(sample.reference(), sample));
    List<Port> ports = samples.values().stream().flatMap(pod -> ports(service, pod)).toList();
    Optional<Port> broken = ports.stream().filter(one -> isBroken(service, one, ports)).findFirst();
    broken.ifPresent(port -> report(service, port, ports));
    return broken.isPresent()
        || (!ports.isEmpty()
            && ports.stream()
                .noneMatch(one -> one.state().listening() == PodFacts.Listening.UNKNOWN));
  }

  /** A pod that lacks the name of a port is no endpoint for it. */
  private Stream<Port> ports(ObjectView service, ObjectView pod) {
    List<Port> ports = new ArrayList<>();
    List<ObjectView> containers =
        pod.containers().stream().limit(SnapshotIndex.MAX_LISTED).toList();
    for (ObjectView port : service.list("spec", "ports").stream().limit(MAX_PORTS).toList()) {
      String protocol = port.textOr("protocol", "TCP");
      containers.stream()
          .map(container -> container.portNumber(port.scalar("targetPort")))
          .filter(number -> number.matches("\\d{1,5}"))
          .findFirst()
          .ifPresent(number -> {
            boolean isProbed =
                protocol.equals("TCP")
                    && containers.stream()
                        .anyMatch(one ->
                            one.portNumber(one.at("readinessProbe").probePort()).equals(number));
            if (!isProbed) {
              index.observations().request(pod, service, true);
            }
            String family = service.text("spec", "clusterIP");
            PodFacts.PortState state =
                index.observations().port(pod, family, protocol, Integer.parseInt(number));
            ports.add(
                new Port(
                    pod,
                    port,
                    number,
                    isProbed && state.listening() == PodFacts.Listening.UNKNOWN
                        ? new PodFacts.PortState(PodFacts.Listening.YES, "", "")
                        : state));
          });
    }
    return ports.stream();
  }

  /** Many Services have a port that is turned off, which matters only if something uses it. */
  private boolean isBroken(ObjectView service, Port port, List<Port> all) {
    Duration start =
        index.observations().facts(port.pod()).list("listeners").isEmpty()
            ? SnapshotIndex.MEDIUM_GRACE_PERIOD
            : SnapshotIndex.SHORT_GRACE_PERIOD;
    boolean hasStarted =
        ContainerView.of(port.pod()).stream()
            .map(one -> one.state("running"))
            .allMatch(
                running -> !running.exists() || index.isOlder(running.time("startedAt"), start));
    return hasStarted
        && switch (port.state().listening()) {
          case YES, UNKNOWN -> false;
          case OTHER_ADDRESS, QUEUE_FULL -> true;
          case NO ->
              all.stream().noneMatch(one -> one.pod().equals(port.pod()) && one.isServed())
                  || involved.usesPort(service, port.ofService());
        };
  }

  private void report(ObjectView service, Port port, List<Port> all) {
    ObjectName owner = index.topOwner(port.pod());
    boolean isForeign =
        port.state().listening() == PodFacts.Listening.NO
            && all.stream()
                .anyMatch(one ->
                    one.isServed()
                        && one.ofService().equals(port.ofService())
                        && !index.topOwner(one.pod()).equals(owner));
    Diagnosis diagnosis =
        isForeign
            ? new Diagnosis(
                "the selector also matches %s, which refuses its share of the connections: %s"
                    .formatted(owner.title(), port.state().summary()),
                "add a label to the selector that only the server's pods have")
            : new Diagnosis(
                "the Service forwards to targetPort %s, where pod %s accepts no connections: %s"
                    .formatted(port.number(), port.pod().name(), port.state().summary()),
                port.state().fix());
    found.add(ServiceChecks.WRONG_PORT, isForeign ? "ForeignPods" : "", service, diagnosis);
  }
}
