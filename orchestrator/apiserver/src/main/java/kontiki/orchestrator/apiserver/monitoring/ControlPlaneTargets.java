package kontiki.orchestrator.apiserver.monitoring;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings.Component;

/**
 * The metrics endpoints of one control plane. Each API server publishes its own in an annotation on
 * its Lease, so that the others can list them even while it is down.
 *
 * @param address the API server's advertised IP address
 * @param port the API server's port
 */
record ControlPlaneTargets(String address, int port, List<Target> targets) {
  static final String ANNOTATION = "kontiki.io/metrics-targets";

  private static final int MAX_PORT = 65_535;
  private static final int MAX_TARGETS = 32;

  /**
   * @param address the address where this control plane's API server reaches the component
   * @param hasService whether the component also listens on the advertised address
   */
  record Target(MetricsJob job, String address, int port, boolean hasService) {}

  static ControlPlaneTargets of(String address, int port, MetricsTargetSettings settings) {
    List<Target> targets = new ArrayList<>();
    targets.add(new Target(MetricsJob.API_SERVER, address, port, false));
    for (Component component : settings.components()) {
      MetricsJob job = component.job();
      targets.add(
          new Target(
              job, component.address(), component.port(), settings.services().contains(job)));
      if (job == MetricsJob.CONTROLLER_MANAGER) {
        targets.add(
            new Target(MetricsJob.OBJECT_STATE, component.address(), component.port(), false));
      }
    }
    return new ControlPlaneTargets(address, port, List.copyOf(targets));
  }

  /** Returns the label {@code instance}. A loopback address would not be unique in the cluster. */
  String instance(Target target) {
    boolean isLoopback = InetAddress.ofLiteral(target.address()).isLoopbackAddress();
    return IpAddresses.withPort(isLoopback ? address : target.address(), target.port());
  }

  Optional<Target> find(MetricsJob job, String instance) {
    return targets.stream()
        .filter(target -> target.job() == job && instance(target).equals(instance))
        .findFirst();
  }

  String toAnnotation() {
    JsonArray list = new JsonArray();
    for (Target target : targets) {
      list.append(
          new JsonObject()
              .put("job", target.job().label())
              .put("address", target.address())
              .put("port", (long) target.port())
              .put("service", target.hasService()));
    }
    JsonObject json = JsonObject.of("port", (long) port, "targets", list);
    return new String(Json.write(json), StandardCharsets.UTF_8);
  }

  /** Returns empty if the annotation is invalid. Skips the jobs that only later releases know. */
  static Optional<ControlPlaneTargets> parse(String address, String annotation) {
    JsonObject json;
    try {
      json = Json.parseObject(annotation.getBytes(StandardCharsets.UTF_8));
    } catch (TreeSyntaxException _) {
      return Optional.empty();
    }
    if (!isEndpoint(address, json)) {
      return Optional.empty();
    }
    List<Target> targets =
        json.objects("targets").stream()
            .flatMap(target -> parseTarget(target).stream())
            .limit(MAX_TARGETS)
            .toList();
    return Optional.of(new ControlPlaneTargets(address, (int) json.integer("port", 0), targets));
  }

  private static Optional<Target> parseTarget(JsonObject json) {
    String address = json.string("address", "");
    return MetricsJob.ofLabel(json.string("job", ""))
        .filter(job -> !job.runsOnEveryNode() && isEndpoint(address, json))
        .map(job -> new Target(job, address, (int) json.integer("port", 0), json.bool("service")));
  }

  private static boolean isEndpoint(String address, JsonObject json) {
    long port = json.integer("port", 0);
    return IpAddresses.isAddress(address) && port > 0 && port <= MAX_PORT;
  }
}
