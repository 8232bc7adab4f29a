package kontiki.orchestrator.scheduler.model;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A host port used by a pod. */
public record HostPort(String address, String protocol, int port) {
  private static final String ANY = "0.0.0.0";

  static List<HostPort> of(Pod pod) {
    List<HostPort> out = new ArrayList<>();
    Stream<Container> sidecars =
        pod.getSpec().getInitContainers().stream()
            .filter(c -> "Always".equals(c.getRestartPolicy()));
    Stream.concat(pod.getSpec().getContainers().stream(), sidecars)
        .flatMap(container -> container.getPorts().stream())
        .filter(port -> port.getHostPort() != null && port.getHostPort() > 0)
        .forEach(port -> out.add(of(port)));
    return List.copyOf(out);
  }

  private static HostPort of(ContainerPort port) {
    String address = port.getHostIP();
    String protocol = port.getProtocol();
    return new HostPort(
        address == null || address.isEmpty() ? ANY : address,
        protocol == null || protocol.isEmpty() ? "TCP" : protocol,
        port.getHostPort());
  }

  /** The same port on all addresses, which conflicts with that port on any one of them. */
  public HostPort onAnyAddress() {
    return new HostPort(ANY, protocol, port);
  }
}
