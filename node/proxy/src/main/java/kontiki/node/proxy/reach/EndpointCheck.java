package kontiki.node.proxy.reach;

import com.google.common.base.Ascii;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.PodFacts;
import kontiki.orchestrator.objects.network.PolicyPod;
import kontiki.orchestrator.objects.network.Protocol;

/**
 * Follows a connection to its final address and port, and explains why a Service has no endpoints.
 * Not thread-safe.
 */
final class EndpointCheck {
  private static final int MAX_ENDPOINTS = 500;

  private final ClusterNetwork network;
  private final Protocol protocol;
  private final PolicyCheck policies;

  EndpointCheck(ClusterNetwork network, Protocol protocol) {
    this.network = network;
    this.protocol = protocol;
    this.policies = new PolicyCheck(network, protocol);
  }

  PolicyCheck policies() {
    return policies;
  }

  /** Follows a connection to each of the first {@link #MAX_ENDPOINTS} endpoints. */
  static <T> Trace each(List<T> endpoints, Function<T, Trace> follow) {
    List<Trace> paths =
        new ArrayList<>(endpoints.stream().limit(MAX_ENDPOINTS).map(follow).toList());
    if (endpoints.size() > MAX_ENDPOINTS) {
      paths.add(
          Trace.unknown(
              Stage.ENDPOINTS,
              "Not checked: the endpoints after the first " + MAX_ENDPOINTS + ".",
              ""));
    }
    return Trace.ofAlternatives(paths);
  }

  Trace toEndpoints(Client client, Service service, List<InetSocketAddress> endpoints) {
    String list =
        Trace.join(
            endpoints.stream()
                .map(one ->
                    IpAddresses.withPort(IpAddresses.text(one.getAddress()), one.getPort())));
    return Trace.passed(Stage.ENDPOINTS, "Connections go to " + list + ".")
        .and(
            Trace.attempt(
                Stage.INGRESS,
                () -> {
                  network.selectedPods(service);
                  return each(
                      endpoints,
                      one -> toAddress(client, IpAddresses.text(one.getAddress()), one.getPort()));
                }));
  }

  /** Reports both sides' policies, so that the user can fix them together. */
  Trace toAddress(Client client, String address, int port) {
    Trace egress = policies.egress(client, address, port);
    return Trace.attempt(
        Stage.INGRESS,
        () ->
            network
                .podAt(address)
                .map(pod ->
                    egress
                        .and(
                            policies.ingress(
                                client,
                                PolicyPod.of(pod, IpFamily.of(address)).orElseThrow(),
                                port))
                        .then(() -> port(pod, address, port))
                        .about(pod))
                .orElseGet(() -> egress.then(() -> notAPod(address, port))));
  }

  private Trace notAPod(String address, int port) {
    if (network.nodeAt(address).isPresent()) {
      return Trace.passed(
              Stage.INGRESS,
              "The destination is on a node's network, to which no ingress policy applies.")
          .and(
              network
                  .hostNetworkPodAt(address)
                  .map(pod -> port(pod, address, port).about(pod))
                  .orElseGet(() ->
                      Trace.unknown(
                          Stage.PORT,
                          "Not checked: whether a process of the node listens on port %s."
                              .formatted(port),
                          "")));
    }
    return network
        .nodeWithPodCidr(address)
        .map(node ->
            Trace.blocked(
                Stage.ENDPOINTS,
                "No pod has the address %s, which is in the pod CIDR of node %s."
                    .formatted(address, node),
                "Pod addresses change. Use a Service with a selector."))
        .orElseGet(() ->
            Trace.unknown(
                Stage.PORT,
                "Not checked: the rest of the path to %s, which is neither a pod nor a node."
                    .formatted(address),
                ""));
  }

  /** Asks the pod's node which sockets listen, because declared ports have no effect. */
  Trace port(Pod pod, String address, int port) {
    List<ContainerStatus> containers =
        Stream.concat(
                pod.getStatus().getContainerStatuses().stream(),
                pod.getStatus().getInitContainerStatuses().stream())
            .toList();
    if (!containers.isEmpty()
        && containers.stream()
            .noneMatch(one -> one.getState() != null && one.getState().getRunning() != null)) {
      return Trace.blocked(Stage.PORT, "No container of the pod is running.", findCause(pod));
    }
    PodFacts.PortState state = network.reader().facts(pod).port(address, protocol.name(), port);
    String finding = "Pod " + pod.getMetadata().getName() + ": " + state.summary() + ".";
    String fix =
        state.fix().isEmpty()
            ? ""
            : Ascii.toUpperCase(state.fix().substring(0, 1)) + state.fix().substring(1) + ".";
    return switch (state.listening()) {
      case YES ->
          Trace.passed(Stage.PORT, "The pod listens on " + protocol + " port " + port + ".");
      case NO, OTHER_ADDRESS -> Trace.blocked(Stage.PORT, finding, fix);
      case QUEUE_FULL -> Trace.of(Stage.PORT, Trace.Result.PARTIAL, finding, fix);
      case UNKNOWN -> declaredPort(pod, port, state.summary());
    };
  }

  private Trace declaredPort(Pod pod, int port, String whyUnknown) {
    List<String> declared =
        ClusterNetwork.ports(pod)
            .map(one -> one.getContainerPort() + "/" + Protocol.of(one.getProtocol()))
            .toList();
    String wanted = port + "/" + protocol;
    String message = "Not checked: whether the pod listens on " + wanted + ": " + whyUnknown + ".";
    return declared.isEmpty() || declared.contains(wanted)
        ? Trace.unknown(Stage.PORT, message, "")
        : Trace.unknown(
            Stage.PORT,
            "%s The pod declares only %s, so the connection is probably refused."
                .formatted(message, Trace.join(declared.stream())),
            "Connect to a port on which the pod listens. For a Service with a ClusterIP, set its"
                + " targetPort to that port.");
  }

  static String findCause(HasMetadata object) {
    return "Find the cause with: kontiki ctl problems -n " + object.getMetadata().getNamespace();
  }

  /** Explains why a Service, or one of its ports, is known to have no usable endpoint. */
  Trace noEndpoints(Service service, Optional<ServicePort> port) {
    String start = "Service " + Store.key(service) + " has no ready endpoint";
    if (service.getSpec().getSelector().isEmpty()) {
      return Trace.blocked(
              Stage.ENDPOINTS,
              start + " and no selector.",
              "Add a selector, or an EndpointSlice with ready IP addresses and the same port name.")
          .about(service);
    }
    return ClusterReader.ifReadable(() -> network.selectedPods(service))
        .map(pods -> noEndpoints(start, service, port, pods).about(service).about(pods))
        .orElseGet(() ->
            Trace.blocked(
                    Stage.ENDPOINTS, start + ". Its pods could not be read.", findCause(service))
                .about(service));
  }

  private Trace noEndpoints(
      String start, Service service, Optional<ServicePort> port, List<Pod> pods) {
    if (pods.isEmpty()) {
      return Trace.blocked(
          Stage.ENDPOINTS,
          "%s: its selector %s matches no pod."
              .formatted(start, ClusterReader.selector(service.getSpec().getSelector())),
          "Start its pods, or correct the selector. Compare with: kontiki ctl get pods"
              + " --show-labels -n "
              + service.getMetadata().getNamespace());
    }
    String name = port.map(ServicePort::getTargetPort).map(IntOrString::getStrVal).orElse("");
    if (!name.isEmpty()
        && pods.stream()
            .flatMap(ClusterNetwork::ports)
            .noneMatch(
                one -> name.equals(one.getName()) && Protocol.of(one.getProtocol()) == protocol)) {
      return Trace.blocked(
          Stage.ENDPOINTS,
          "%s: its targetPort is %s, and its pods have no %s port of that name."
              .formatted(start, name, protocol),
          "Set targetPort to a number, or give the container's port that name.");
    }
    return Trace.blocked(
        Stage.ENDPOINTS,
        start
            + (pods.stream().anyMatch(pod -> Pods.isReady(pod) && Pods.isActive(pod))
                ? ": its EndpointSlices do not list its ready pods for this port."
                : ": none of its pods is ready."),
        findCause(service));
  }
}
