package kontiki.orchestrator.compose.run;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.cli.output.TableFormatter;
import kontiki.orchestrator.compose.translate.ObjectKind;
import kontiki.orchestrator.compose.translate.ProjectObject;

/** Prints the state and the addresses of a project's services. */
public final class ServiceTable {
  private ServiceTable() {}

  /** Prints the given services, or all if there are none. */
  public static void print(ProjectClient client, List<String> services, PrintWriter out) {
    List<ServiceStatus> statuses =
        ServiceStatus.list(client).stream()
            .filter(status -> services.isEmpty() || services.contains(status.workload().name()))
            .sorted(Comparator.comparing(status -> status.workload().name()))
            .toList();
    if (statuses.isEmpty()) {
      out.println(
          "The project "
              + client.project()
              + " has no "
              + (services.isEmpty() ? "" : "such ")
              + "services in the cluster. Start them with 'kontiki compose up'.");
      return;
    }
    List<ProjectObject> published = published(client);
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("SERVICE", "READY", "ADDRESSES", "STATUS"));
    for (ServiceStatus status : statuses) {
      String name = status.workload().name();
      List<String> addresses = addresses(published, status);
      rows.add(
          List.of(
              name,
              status.readyPods() + "/" + status.desired(),
              addresses.isEmpty() ? "<none>" : String.join(",", addresses),
              status.describe()));
    }
    out.print(new TableFormatter().align(rows));
    if (published.stream().anyMatch(service -> loadBalancer(service).isEmpty())) {
      out.println("Node ports are shown where the cluster has assigned no load balancer address.");
    }
    out.flush();
  }

  /** Returns the published ports of a pod, as {@code ADDRESS:PORT->TARGET/PROTOCOL}. */
  public static List<String> addresses(ProjectClient client, ProjectObject pod) {
    ProjectObject workload = client.workloads().get(pod.service());
    return workload == null
        ? List.of()
        : addresses(published(client), new ServiceStatus(workload, List.of(pod)));
  }

  private static List<ProjectObject> published(ProjectClient client) {
    return client.list(ObjectKind.SERVICE).stream()
        .filter(service -> service.text("spec", "type").equals("LoadBalancer"))
        .toList();
  }

  private static List<String> addresses(List<ProjectObject> published, ServiceStatus status) {
    List<String> addresses = hostPorts(status);
    published.stream()
        .filter(service -> service.service().equals(status.workload().name()))
        .forEach(service -> addresses.addAll(addresses(service, status)));
    return addresses;
  }

  private static Optional<String> loadBalancer(ProjectObject service) {
    return service.objects("status", "loadBalancer", "ingress").stream()
        .map(ingress -> ingress.string("ip", ingress.string("hostname", "")))
        .findFirst();
  }

  private static List<String> addresses(ProjectObject service, ServiceStatus status) {
    Optional<String> loadBalancer = loadBalancer(service);
    String host = loadBalancer.or(() -> nodes(status).findFirst()).orElse("NODE");
    return service.objects("spec", "ports").stream()
        .map(port ->
            format(host, port, loadBalancer.isPresent() ? "port" : "nodePort", "targetPort"))
        .toList();
  }

  private static List<String> hostPorts(ServiceStatus status) {
    return status.workload().objects("spec", "template", "spec", "containers").stream()
        .flatMap(container -> container.objects("ports").stream())
        .filter(port -> port.has("hostPort"))
        .flatMap(port ->
            nodes(status)
                .map(
                    node -> format(port.string("hostIP", node), port, "hostPort", "containerPort")))
        .distinct()
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static Stream<String> nodes(ServiceStatus status) {
    return status.pods().stream()
        .map(pod -> pod.text("status", "hostIP"))
        .filter(address -> !address.isEmpty());
  }

  private static String format(
      String host, JsonObject port, String sourceField, String targetField) {
    return IpAddresses.withPort(host, port.integer(sourceField, 0))
        + "->"
        + port.get(targetField)
        + "/"
        + port.string("protocol", "TCP").toLowerCase(Locale.ROOT);
  }
}
