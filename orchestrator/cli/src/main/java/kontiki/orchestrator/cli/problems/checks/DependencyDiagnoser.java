package kontiki.orchestrator.cli.problems.checks;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;

/** Explains a failing application by the Services that its spec names. Not thread-safe. */
final class DependencyDiagnoser {
  private final SnapshotIndex index;
  private final LabelIndex labels;
  private final Map<ObjectName, ObjectName> blockers = new HashMap<>();

  /**
   * A Service that a pod connects to. The port is empty if it is not known, and the hostname unless
   * one pod of the Service is meant.
   */
  record Upstream(ObjectName service, String port, String hostname) {
    Upstream(ObjectName service, String port) {
      this(service, port, "");
    }
  }

  DependencyDiagnoser(SnapshotIndex index, LabelIndex labels) {
    this.labels = labels;
    this.index = index;
  }

  /** Records the NetworkPolicy that blocks a pod, or the broken binding of a ServiceAccount. */
  void addBlocker(ObjectName blocked, ObjectName blocker) {
    blockers.putIfAbsent(blocked, blocker);
  }

  void removeBlocker(ObjectName blocked) {
    blockers.remove(blocked);
  }

  List<Upstream> upstreams(ObjectView object) {
    List<Upstream> found = new ArrayList<>();
    for (ObjectView address : object.template().list(ObjectTrimmer.ADDRESSES)) {
      upstream(object, address.text("host"), address.text("port"))
          // A pod resolves its own name without a Service.
          .filter(_ ->
              !address
                  .text("host")
                  .equals(object.template().at("spec").textOr("hostname", object.name())))
          .ifPresent(found::add);
    }
    return found;
  }

  Optional<Upstream> upstream(ObjectView client, String host, String port) {
    List<String> parts = List.of(host.split("\\.", -1));
    if (parts.size() == 2
        && parts.getFirst().matches(".*-\\d+")
        && index.find(client.sibling("Service", parts.getLast())).exists()) {
      return Optional.of(
          new Upstream(client.sibling("Service", parts.getLast()), port, parts.getFirst()));
    }
    return index
        .serviceOf(host, client.namespace())
        .map(service ->
            new Upstream(service, port, parts.indexOf("svc") == 3 ? parts.getFirst() : ""));
  }

  /** Explains an address that the pod's log reports an error for. */
  Optional<Diagnosis> explainLogged(ObjectView pod, Upstream upstream, boolean resolved) {
    // If the namespace is over its budget, the log is only quoted.
    return index
        .withinBudget(() ->
            misconfiguration(pod, upstream)
                .or(() -> resolved ? wrongBackend(upstream) : podRecord(pod, upstream, true)))
        .orElse(Optional.empty());
  }

  /** Returns whether the pod cannot work, however long it waits. */
  boolean isBlocked(ObjectView pod) {
    return blockers.containsKey(pod.reference()) || misconfiguration(pod).isPresent();
  }

  /** Returns a more specific diagnosis, or the given one with its possible causes. */
  Diagnosis explain(ObjectView pod, Diagnosis symptom) {
    Diagnosis linked =
        symptom.causedByFirst(
            Stream.of(
                    pod.reference(),
                    pod.sibling("ServiceAccount", pod.text("spec", "serviceAccountName")))
                .flatMap(one -> Stream.ofNullable(blockers.get(one))));
    for (Upstream upstream : upstreams(pod)) {
      linked =
          linked.causedByService(upstream.service()).causedByService(ServiceChecks.CLUSTER_DNS);
    }
    // A pod that crashes may list its peers, and fail for another reason.
    boolean waits = ContainerView.failed(pod).isEmpty();
    return misconfiguration(pod)
        .or(() ->
            index
                .untilOverBudget(upstreams(pod))
                .flatMap(one -> podRecord(pod, one, waits).or(() -> loopback(one)).stream())
                .findFirst())
        .map(one -> one.withEvidence(symptom.summary()))
        .orElse(linked);
  }

  private Optional<Diagnosis> misconfiguration(ObjectView pod) {
    return index
        .untilOverBudget(upstreams(pod))
        .flatMap(one -> misconfiguration(pod, one).stream())
        .findFirst();
  }

  private Optional<Diagnosis> misconfiguration(ObjectView pod, Upstream upstream) {
    String title = upstream.service().title();
    ObjectView service = index.find(upstream.service());
    if (index.isMissing(upstream.service())) {
      Diagnosis missing =
          index.missing(
              pod, upstream.service(), "and the failing pod is configured to use its DNS name");
      String others = index.namespacesWith(upstream.service());
      return Optional.of(
          others.isEmpty()
              ? missing
              : missing.withText(
                  missing.summary(),
                  "if it means the Service in namespace "
                      + others
                      + ", use the name "
                      + upstream.service().name()
                      + ".NAMESPACE; otherwise create the Service"));
    }
    if (!usesClusterDns(pod)) {
      boolean host = pod.isTrue("spec", "hostNetwork");
      return Optional.of(
          new Diagnosis(
              "the failing pod needs %s, but does not use the cluster's DNS because of dnsPolicy %s%s"
                  .formatted(title, pod.text("spec", "dnsPolicy"), host ? " with hostNetwork" : ""),
              "set dnsPolicy to " + (host ? "ClusterFirstWithHostNet" : "ClusterFirst")));
    }
    Optional<ObjectName> stopped = labels.scaledToZero(service);
    if (stopped.isPresent()) {
      ObjectName workload = stopped.get();
      return Optional.of(
          new Diagnosis(
                  workload.title()
                      + " is scaled to zero, and the failing pod is configured to use its "
                      + title,
                  "scale it up, or correct the address")
              .withKey(workload, "replicas"));
    }
    if (!upstream.port().isEmpty()
        && ServiceChecks.hasClusterIp(service)
        && !ServiceChecks.port(service, upstream.port()).exists()) {
      return Optional.of(
          ServiceChecks.missingPort(
              service, upstream.port(), "which the failing pod is configured to use"));
    }
    String target = ServiceChecks.port(service, upstream.port()).scalar("targetPort");
    if (service.text("spec", "clusterIP").equals("None")
        && !upstream.port().isEmpty()
        && target.matches("\\d+")
        && !target.equals(upstream.port())) {
      return Optional.of(
          new Diagnosis(
              "the failing pod uses port %s of %s, which is headless and does not forward it to targetPort %s"
                  .formatted(upstream.port(), title, target),
              "connect to the targetPort, or use a Service with a cluster IP"));
    }
    return Optional.empty();
  }

  /** Looks for a ready pod of a Service that has no server on the targetPort. */
  private Optional<Diagnosis> wrongBackend(Upstream upstream) {
    ObjectView service = index.find(upstream.service());
    if (!service.at("spec", "selector").exists() && !ServiceChecks.isBuiltIn(service)) {
      return Optional.of(
          new Diagnosis(
              "it cannot connect to "
                  + upstream.service().title()
                  + ", which has no selector and depends on its EndpointSlices",
              "check that they have the port names of the Service, and the server's address and"
                  + " port"));
    }
    String port = targetPort(upstream);
    Map<Boolean, List<ObjectView>> declaring =
        labels
            .backends(service)
            .filter(ObjectView::isReady)
            .limit(SnapshotIndex.MAX_LISTED)
            .collect(
                Collectors.partitioningBy(pod ->
                    pod.containerPorts().stream()
                        .anyMatch(one -> one.scalar("containerPort").equals(port))));
    return loopback(upstream)
        .or(() ->
            declaring.getOrDefault(false, List.of()).stream()
                .filter(_ -> port.matches("\\d+"))
                .findFirst()
                .map(pod ->
                    declaring.getOrDefault(true, List.of()).isEmpty()
                        ? new Diagnosis(
                            "it cannot connect to "
                                + upstream.service().title()
                                + ", whose pods are ready, so they probably do not listen on its"
                                + " targetPort "
                                + port,
                            "check the client's port and targetPort, and that the server listens on"
                                + " 0.0.0.0")
                        : new Diagnosis(
                            "the selector of "
                                + upstream.service().title()
                                + " also matches "
                                + index.topOwner(pod).title()
                                + ", which probably does not listen on port "
                                + port,
                            "add a label to the selector that only the server's pods have")));
  }

  private String targetPort(Upstream upstream) {
    ObjectView service = index.find(upstream.service());
    List<ObjectView> ports = service.list("spec", "ports");
    return (ports.size() == 1 ? ports.getFirst() : ServiceChecks.port(service, upstream.port()))
        .scalar("targetPort");
  }

  private Optional<Diagnosis> loopback(Upstream upstream) {
    ObjectView service = index.find(upstream.service());
    String port = targetPort(upstream);
    return labels
        .backends(service)
        .limit(1)
        .filter(ObjectView::isReady)
        .map(one -> index.find(index.topOwner(one)))
        .filter(one ->
            one.containers().size() == 1
                && CommandFacts.listensOnLoopback(one.containers().getFirst(), port))
        .findFirst()
        .map(one ->
            CommandFacts.loopback(
                "the failing pod needs "
                    + upstream.service().title()
                    + ", but "
                    + one.reference().title()));
  }

  /** Explains why a pod of a StatefulSet has no DNS record. */
  private Optional<Diagnosis> podRecord(ObjectView pod, Upstream upstream, boolean waits) {
    ObjectView service = index.find(upstream.service());
    ObjectView set =
        index.find(service.sibling("StatefulSet", upstream.hostname().replaceFirst("-\\d+$", "")));
    if (upstream.hostname().isEmpty() || !set.exists()) {
      return Optional.empty();
    }
    ObjectView target = index.find(service.sibling("Pod", upstream.hostname()));
    String prefix =
        "the DNS name "
            + upstream.hostname()
            + "."
            + service.name()
            + ", which the failing pod uses, ";
    if (!set.text("spec", "serviceName").equals(service.name())) {
      return Optional.of(
          new Diagnosis(
                  prefix
                      + "does not exist, because StatefulSet "
                      + set.name()
                      + " has the serviceName \""
                      + set.text("spec", "serviceName")
                      + "\"",
                  "recreate the StatefulSet with serviceName: " + service.name())
              .causedBy(set.reference(), "KubeReferenceNotFound"));
    }
    if (!waits) {
      return Optional.empty();
    }
    if (ServiceChecks.hasClusterIp(service)) {
      return Optional.of(
          new Diagnosis(
              prefix + "probably does not exist, because the Service is not headless",
              "recreate the Service with clusterIP: None"));
    }
    boolean peer = index.owner(pod).reference().equals(set.reference());
    if (!target.exists() && set.number("status", "replicas") >= set.number("spec", "replicas")) {
      return Optional.of(
          new Diagnosis(
              prefix
                  + "does not exist, because the StatefulSet has replicas: "
                  + set.number("spec", "replicas"),
              "scale it up, or correct the address"));
    }
    if (peer && !target.exists() && !set.text("spec", "podManagementPolicy").equals("Parallel")) {
      return Optional.of(
          new Diagnosis(
              prefix
                  + "is that of a pod that is created only after this one is ready, which is"
                  + " probably a deadlock",
              "use podManagementPolicy: Parallel, and set publishNotReadyAddresses on the"
                  + " Service"));
    }
    return peer
            && set.number("status", "readyReplicas") == 0
            && !service.isTrue("spec", "publishNotReadyAddresses")
        ? Optional.of(
            new Diagnosis(
                prefix
                    + "is published only once that pod is ready, so the pods probably wait for each"
                    + " other",
                "set publishNotReadyAddresses: true on Service " + service.name()))
        : Optional.empty();
  }

  /** With the policy None, a search domain of the cluster shows that its names are served. */
  private boolean usesClusterDns(ObjectView pod) {
    JsonObject config = pod.at("spec", "dnsConfig").json();
    return switch (pod.text("spec", "dnsPolicy")) {
      case "Default" -> false;
      case "ClusterFirst" -> !pod.isTrue("spec", "hostNetwork");
      case "None" ->
          config.strings("searches").stream().anyMatch(one -> one.contains("svc."))
              || config
                  .strings("nameservers")
                  .contains(index.find(ServiceChecks.CLUSTER_DNS).text("spec", "clusterIP"));
      default -> true;
    };
  }
}
