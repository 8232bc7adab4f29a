package kontiki.orchestrator.objects.network;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodIP;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.Pods;
import kontiki.orchestrator.objects.LabelSelectors;

/**
 * The fields of a pod that policies depend on, in one IP family. Only for pods with their own IP.
 *
 * @param ports the named container ports
 */
@Internal
public record PolicyPod(
    String namespace,
    Map<String, String> labels,
    String node,
    String address,
    List<NamedPort> ports) {

  /** The limit on ports with the same name in one pod. Each container may use a name once. */
  private static final int MAX_PORTS_PER_NAME = 4;

  public PolicyPod {
    IpAddressParser.require(address);
  }

  /** A named container port. */
  public record NamedPort(String name, Protocol protocol, int number) {}

  /** Returns empty if the pod uses the host network, has no IP in this family or has terminated. */
  public static Optional<PolicyPod> of(Pod pod, IpFamily family) {
    Optional<String> address = address(pod, family);
    if (address.isEmpty()
        || Pods.isFinished(pod)
        || Boolean.TRUE.equals(pod.getSpec().getHostNetwork())) {
      return Optional.empty();
    }
    List<NamedPort> ports = new ArrayList<>();
    Map<String, Integer> uses = new HashMap<>();
    for (List<Container> containers :
        List.of(pod.getSpec().getInitContainers(), pod.getSpec().getContainers())) {
      for (Container container : containers) {
        for (ContainerPort port : container.getPorts()) {
          if (port.getName() != null
              && port.getContainerPort() != null
              && uses.merge(port.getName(), 1, Integer::sum) <= MAX_PORTS_PER_NAME) {
            ports.add(
                new NamedPort(
                    port.getName(), Protocol.of(port.getProtocol()), port.getContainerPort()));
          }
        }
      }
    }
    return Optional.of(
        new PolicyPod(
            pod.getMetadata().getNamespace(),
            LabelSelectors.labels(pod),
            Pods.nodeName(pod),
            address.get(),
            List.copyOf(ports)));
  }

  private static Optional<String> address(Pod pod, IpFamily family) {
    if (pod.getStatus() == null) {
      return Optional.empty();
    }
    List<String> addresses =
        Stream.concat(
                Stream.ofNullable(pod.getStatus().getPodIP()),
                pod.getStatus().getPodIPs().stream().map(PodIP::getIp))
            .flatMap(address -> IpAddressParser.parse(address).stream())
            .toList();
    return family.among(addresses).stream().findFirst();
  }
}
