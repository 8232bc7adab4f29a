package kontiki.node.kubelet.runtime;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import kontiki.orchestrator.api.value.IpAddresses;

/** Generates the environment variables that describe Services (docs: "Discovering services"). */
final class ServiceEnvVars {
  private ServiceEnvVars() {}

  static void forEach(List<Service> services, BiConsumer<String, String> variables) {
    for (Service service : services) {
      String ip = service.getSpec().getClusterIP();
      if (ip == null || ip.isEmpty() || ip.equals("None")) {
        continue;
      }
      String prefix = variable(service.getMetadata().getName());
      List<ServicePort> ports = service.getSpec().getPorts();
      variables.accept(prefix + "_SERVICE_HOST", ip);
      if (ports.isEmpty()) {
        continue;
      }
      variables.accept(prefix + "_SERVICE_PORT", ports.getFirst().getPort().toString());
      for (ServicePort port : ports) {
        if (port.getName() != null && !port.getName().isEmpty()) {
          variables.accept(
              prefix + "_SERVICE_PORT_" + variable(port.getName()), port.getPort().toString());
        }
      }
      variables.accept(prefix + "_PORT", address(ip, ports.getFirst()));
      for (ServicePort port : ports) {
        String protocol = protocol(port);
        String portPrefix =
            prefix + "_PORT_" + port.getPort() + "_" + protocol.toUpperCase(Locale.ROOT);
        variables.accept(portPrefix, address(ip, port));
        variables.accept(portPrefix + "_PROTO", protocol);
        variables.accept(portPrefix + "_PORT", port.getPort().toString());
        variables.accept(portPrefix + "_ADDR", ip);
      }
    }
  }

  private static String address(String ip, ServicePort port) {
    return protocol(port) + "://" + IpAddresses.withPort(ip, port.getPort());
  }

  private static String protocol(ServicePort port) {
    return Objects.requireNonNullElse(port.getProtocol(), "TCP").toLowerCase(Locale.ROOT);
  }

  private static String variable(String name) {
    return name.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
