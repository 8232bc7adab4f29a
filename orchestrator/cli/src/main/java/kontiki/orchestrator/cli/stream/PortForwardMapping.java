package kontiki.orchestrator.cli.stream;

import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.CtlFetchedObject;

/**
 * One {@code [LOCAL:]REMOTE} argument of port-forward, resolved to a port of the pod.
 *
 * @param local 0 for any free port
 */
public record PortForwardMapping(int local, int pod) {
  private static final int MAX_PORT = 65_535;

  /**
   * Resolves port names, and the port of a Service to its target port.
   *
   * @param target what the user named: the pod, its workload or a Service
   * @throws IllegalArgumentException when the text is malformed or there is no such port
   */
  public static PortForwardMapping parse(
      String text, CtlFetchedObject target, CtlFetchedObject pod) {
    String[] parts = text.split(":", -1);
    String remote = parts[parts.length - 1];
    if (parts.length > 2 || remote.isEmpty() || (parts.length == 2 && !parts[0].matches("\\d*"))) {
      throw new IllegalArgumentException(
          "invalid port '" + text + "': write PORT, LOCAL:PORT, or :PORT for any local port");
    }
    int defaultLocalPort;
    int podPort;
    if (target.kind().equals("Service")) {
      JsonObject port = servicePort(target, remote);
      defaultLocalPort = (int) port.integer("port", 0);
      podPort = containerPort(pod, String.valueOf(port.get("targetPort")));
    } else {
      podPort = containerPort(pod, remote);
      defaultLocalPort = podPort;
    }
    int local = parts.length == 1 ? defaultLocalPort : parts[0].isEmpty() ? 0 : number(parts[0], 0);
    return new PortForwardMapping(local, podPort);
  }

  private static JsonObject servicePort(CtlFetchedObject service, String port) {
    return service.object("spec").objects("ports").stream()
        .filter(one -> one.string("protocol", "TCP").equals("TCP"))
        .filter(one -> port.equals(one.string("name")) || port.equals("" + one.get("port")))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Service " + service.name() + " does not have a TCP service port " + port));
  }

  private static int containerPort(CtlFetchedObject pod, String port) {
    if (port.matches("\\d+")) {
      return number(port, 1);
    }
    return Stream.of("containers", "initContainers")
        .flatMap(list -> pod.object("spec").objects(list).stream())
        .flatMap(container -> container.objects("ports").stream())
        .filter(one -> port.equals(one.string("name")))
        .map(one -> (int) one.integer("containerPort", 0))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Pod '" + pod.name() + "' does not have a named port '" + port + "'"));
  }

  private static int number(String digits, int lowest) {
    int port = digits.length() > 5 ? -1 : Integer.parseInt(digits);
    if (port < lowest || port > MAX_PORT) {
      throw new IllegalArgumentException("invalid port " + digits + ": use 1 to " + MAX_PORT);
    }
    return port;
  }
}
