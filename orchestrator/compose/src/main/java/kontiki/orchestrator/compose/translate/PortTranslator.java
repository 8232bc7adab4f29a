package kontiki.orchestrator.compose.translate;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.PortRange;
import kontiki.orchestrator.objects.ComposeMetadata;

/** Translates the ports and DNS names of one service into Services. Not thread-safe. */
final class PortTranslator {
  /** Each port of a Service needs rules on every node, and a published one needs a node port. */
  private static final int MAX_PORTS = 1000;

  /** The ports above those that Linux chooses for outgoing connections. */
  private static final int FIRST_UNUSED_PORT = 61_000;

  private static final int UNUSED_PORTS = 4536;

  private record Port(String protocol, long number) {
    JsonObject toServicePort(long target) {
      return JsonObject.of(
          "name",
          protocol.toLowerCase(Locale.ROOT) + "-" + number,
          "protocol",
          protocol,
          "port",
          number,
          "targetPort",
          target);
    }
  }

  private final ServiceContext service;
  private final Diagnostics diagnostics;
  private final Map<String, String> serviceOwners;
  private final Set<Port> declared = new LinkedHashSet<>();
  private final Set<Port> publicTargets = new LinkedHashSet<>();
  private final Map<Port, JsonObject> published = new LinkedHashMap<>();
  private final List<String> privatePorts = new ArrayList<>();
  private final List<ProjectObject> services = new ArrayList<>();

  /** {@code serviceOwners} maps the DNS names in use to Compose services, and is added to. */
  PortTranslator(ServiceContext service, Map<String, String> serviceOwners) {
    this.service = service;
    this.diagnostics = service.diagnostics();
    this.serviceOwners = serviceOwners;
  }

  void translate(JsonObject podMetadata, JsonObject container) {
    service.get("ports").items().forEach(port -> addPort(port, container));
    if (container.objects("ports").stream().anyMatch(port -> port.has("hostIP"))) {
      podMetadata.ensureObject("labels").put(ComposeMetadata.LOOPBACK_PORTS, "true");
    }
    // Server-side apply identifies a container's ports by these two fields.
    List<JsonObject> hostPorts = container.objects("ports");
    if (hostPorts.stream()
            .map(port -> new Port(port.string("protocol", ""), port.integer("containerPort", 0)))
            .distinct()
            .count()
        < hostPorts.size()) {
      diagnostics.refuse(
          service.get("ports"),
          "a container's port can be published only once on 127.0.0.1 or with mode: host");
    }
    if (published.size() + hostPorts.size() > MAX_PORTS) {
      diagnostics.refuse(
          service.get("ports"),
          "a service can publish at most %d ports; publish fewer, or use network_mode: host"
              .formatted(MAX_PORTS));
    }
    for (ComposeNode exposed : service.get("expose").items()) {
      String[] parts = exposed.text().toUpperCase(Locale.ROOT).split("/(?=(TCP|UDP|SCTP)$)", 2);
      PortRange range = PortRange.parse(parts[0], exposed.location());
      LongStream.rangeClosed(range.first(), range.last())
          .forEach(number -> declared.add(new Port(parts.length == 2 ? parts[1] : "TCP", number)));
    }
    if (!service.isOneOff()) {
      addNames();
    }
    if (!published.isEmpty()) {
      String name = ObjectNames.dnsLabel(service.name() + "-published");
      if (serviceOwners.putIfAbsent(name, service.key()) != null) {
        diagnostics.refuse(
            service.get("ports"),
            "the ports need the Service name %s; rename the service or alias that has it"
                .formatted(name));
      }
      JsonObject spec =
          JsonObject.of("type", "LoadBalancer", "ports", List.copyOf(published.values()));
      if (!service.isReplicated()) {
        // As in Docker, a single container sees its clients' addresses, and gets their connections
        // whatever its health. Replicas are balanced as in Swarm's routing mesh, which does
        // neither.
        spec.put("externalTrafficPolicy", "Local").put("publishNotReadyAddresses", true);
      }
      addService(name, spec);
    }
  }

  List<ProjectObject> services() {
    return services;
  }

  List<String> privatePorts() {
    return privatePorts;
  }

  /** Returns the container ports that any client may reach, as ports of a NetworkPolicy. */
  List<JsonObject> publicPorts() {
    return publicTargets.stream()
        .map(port -> JsonObject.of("protocol", port.protocol(), "port", port.number()))
        .toList();
  }

  private void addPort(ComposeNode port, JsonObject container) {
    String protocol = port.get("protocol").text().toUpperCase(Locale.ROOT);
    long target = PortRange.parse(port.require("target").text(), port.location()).first();
    String requested = port.get("published").text("0");
    long number =
        requested.equals("0") ? target : PortRange.parse(requested, port.location()).first();
    declared.add(new Port(protocol, target));
    String address = port.get("host_ip").text(defaultAddress());
    if (service.get("network_mode").is("host")) {
      diagnostics.ignore(port, "with network_mode: host, the container listens on the node itself");
    } else if (NetworkPolicyTranslator.isInternal(service)) {
      diagnostics.warn(port, "not published, because the service has only internal networks");
    } else if (ComposeMetadata.isLoopback(address) && !protocol.equals("SCTP")) {
      long hostPort = requested.equals("0") ? unusedPort(target) : number;
      container
          .ensureList("ports")
          .add(
              JsonObject.of("containerPort", target, "hostPort", hostPort, "protocol", protocol)
                  .put("hostIP", address));
      if (protocol.equals("TCP")) {
        privatePorts.add(hostPort + ":" + target);
      }
    } else if (!address.equals("0.0.0.0") && !address.equals("::")) {
      diagnostics.warn(
          port,
          "not published, because it is bound to " + address + "; use 127.0.0.1 or no address");
    } else if (port.get("mode").is("host")) {
      publicTargets.add(new Port(protocol, target));
      diagnostics.ignore(port.get("app_protocol"), "a hostPort has no application protocol");
      container
          .ensureList("ports")
          .add(JsonObject.of("containerPort", target, "hostPort", number, "protocol", protocol));
    } else {
      publicTargets.add(new Port(protocol, target));
      Port source = new Port(protocol, number);
      JsonObject servicePort = published.computeIfAbsent(source, _ -> source.toServicePort(target));
      ContainerTranslator.copy(port.get("app_protocol"), servicePort, "appProtocol");
      if (servicePort.integer("targetPort", 0) != target) {
        diagnostics.refuse(port, "port " + number + " is published twice; choose another");
      }
    }
  }

  /** Docker chooses any free port. This is the same one each time, so that the pod stays. */
  private long unusedPort(long target) {
    int start = (service.project().name() + "/" + service.name()).hashCode();
    return FIRST_UNUSED_PORT + Math.floorMod(start + target, UNUSED_PORTS);
  }

  /** A network can bind all ports that have no address of their own, for example to 127.0.0.1. */
  private String defaultAddress() {
    return service.get("networks").entries().keySet().stream()
        .map(key ->
            service
                .project()
                .model()
                .get("networks", key, "driver_opts", "com.docker.network.bridge.host_binding_ipv4")
                .text("0.0.0.0"))
        .filter(address -> !address.equals("0.0.0.0"))
        .findFirst()
        .orElse("0.0.0.0");
  }

  /** A headless Service reaches every port of a pod, but only a cluster IP balances connections. */
  private JsonObject internalSpec() {
    ComposeNode mode = service.get("deploy", "endpoint_mode");
    JsonObject spec = new JsonObject();
    if (declared.size() <= MAX_PORTS) {
      declared.forEach(port -> spec.ensureList("ports").add(port.toServicePort(port.number())));
    }
    if (mode.isSet() ? mode.is("vip") : service.isReplicated()) {
      if (spec.has("ports")) {
        return spec;
      }
      diagnostics.ignore(
          mode, "list up to " + MAX_PORTS + " ports in 'expose' to get a virtual IP");
    }
    return spec.put("clusterIP", "None").put("publishNotReadyAddresses", !service.isReplicated());
  }

  /**
   * Adds a Service for each name. The first has the names that a Service cannot have as aliases.
   */
  private void addNames() {
    Map<String, ComposeNode> sources = new LinkedHashMap<>();
    sources.put(service.key(), service.get());
    Stream.concat(
            Stream.of(service.get("container_name"), service.get("hostname")),
            service.get("networks").entries().values().stream()
                .flatMap(network -> network.get("aliases").items().stream()))
        .filter(ComposeNode::isSet)
        .forEach(alias -> sources.putIfAbsent(alias.text(), alias));
    String prefix = service.key() + ":";
    service.project().allServices().entries().values().stream()
        .flatMap(other -> other.get("links").items().stream())
        .filter(link -> link.text().startsWith(prefix))
        .forEach(link -> sources.putIfAbsent(link.text().substring(prefix.length()), link));
    Set<String> names = new LinkedHashSet<>();
    Set<String> aliases = new LinkedHashSet<>();
    service.generatedNames().stream()
        .filter(ComposeMetadata::isAlias)
        .filter(this::reserve)
        .forEach(aliases::add);
    sources.forEach((text, source) -> {
      String written = text.toLowerCase(Locale.ROOT);
      String name = ObjectNames.dnsLabel(text);
      if (reserve(name)) {
        names.add(name);
      }
      if (!reserve(written)) {
        diagnostics.warn(
            source,
            "the name %s resolves only to the service %s"
                .formatted(text, serviceOwners.get(written)));
      } else if (!ComposeMetadata.isAlias(written)) {
        diagnostics.warn(
            source,
            "'%s' is too long or not a DNS name, so clients must connect to '%s'"
                .formatted(text, name));
      } else if (!written.equals(name)) {
        aliases.add(written);
      }
    });
    if (aliases.size() > ComposeMetadata.MAX_ALIASES) {
      diagnostics.refuse(
          service.get(),
          "a service can have at most %d names with '_' or '.'; remove some aliases"
              .formatted(ComposeMetadata.MAX_ALIASES));
    }
    names.forEach(name -> addService(name, internalSpec()));
    services.stream().limit(1).forEach(first -> first.setAliases(aliases));
  }

  /** Returns whether the name belongs to this service, which gets it unless another has it. */
  private boolean reserve(String name) {
    return serviceOwners.computeIfAbsent(name, _ -> service.key()).equals(service.key());
  }

  private void addService(String name, JsonObject spec) {
    services.add(
        service.newObject(
            ObjectKind.SERVICE, name, "spec", spec.put("selector", service.labels())));
  }
}
