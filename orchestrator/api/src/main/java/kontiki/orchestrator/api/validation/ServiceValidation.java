package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates Services (kubernetes, pkg/apis/core/validation). The registry checks whether IPs and
 * node ports are available. Stateless.
 */
final class ServiceValidation {
  private static final long AFFINITY_MAX = 86_400;
  private static final String BALANCED_ONLY = "may only be used when `type` is 'LoadBalancer'";

  private ServiceValidation() {}

  static void service(Part service, @Nullable JsonObject old) {
    Part spec = service.part("spec");
    String type = spec.text("type");
    if (old != null) {
      ServiceAddressValidation.update(spec, Validation.part(old, "spec"));
    }
    boolean headless = spec.texts("clusterIPs").equals(List.of("None"));
    boolean external = type.equals("ExternalName");
    if (spec.parts("ports").isEmpty() && !headless && !external) {
      spec.required("ports", "");
    }
    if (headless && (type.equals("LoadBalancer") || type.equals("NodePort"))) {
      spec.invalid("clusterIPs[0]", "None", "may not be set to 'None' for " + type + " services");
    }
    if (external) {
      externalName(spec);
    }
    ports(spec);
    LabelRules.labels(spec, "selector");
    affinity(spec);
    if (!external) {
      ServiceAddressValidation.check(spec);
    }
    List<String> addresses = spec.texts("externalIPs");
    for (int i = 0; i < addresses.size(); i++) {
      PodSpecValidation.address(spec, "externalIPs[" + i + "]", addresses.get(i));
      EndpointValidation.reachable(spec, "externalIPs[" + i + "]", addresses.get(i));
    }
    spec.chosen("type", List.of("ClusterIP", "ExternalName", "LoadBalancer", "NodePort"));
    samePorts(spec, type);
    balancer(spec, type.equals("LoadBalancer"), old);
    traffic(spec, type);
  }

  private static void externalName(Part spec) {
    for (String name : List.of("clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
      if (spec.has(name)) {
        spec.forbidden(name, "may not be set for ExternalName services");
      }
    }
    String name = spec.text("externalName");
    String bare = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    if (bare.isEmpty()) {
      spec.required("externalName", "");
    } else {
      spec.named("externalName", bare, Names.dnsSubdomain(bare));
    }
  }

  private static void ports(Part spec) {
    List<Part> ports = spec.parts("ports");
    for (Part port : ports) {
      if (ports.size() > 1) {
        port.presentAndFormed("name", Names::dnsLabel);
      } else {
        port.formed("name", Names::dnsLabel);
      }
      ContainerValidation.portNumber(port, "port");
      port.chosen("protocol", ContainerValidation.PROTOCOLS);
      if (port.has("targetPort")) {
        HandlerValidation.port(port, "targetPort");
      }
      port.formed("appProtocol", Names::qualifiedName);
    }
    Part.distinct(ports, "name");
  }

  private static void affinity(Part spec) {
    spec.chosen("sessionAffinity", List.of("ClientIP", "None"));
    Part config = spec.part("sessionAffinityConfig");
    if (spec.text("sessionAffinity").equals("None") && spec.has("sessionAffinityConfig")) {
      spec.forbidden("sessionAffinityConfig", "must not be set when session affinity is None");
    } else if (spec.text("sessionAffinity").equals("ClientIP")) {
      Long seconds = config.part("clientIP").number("timeoutSeconds");
      if (seconds == null) {
        config.required("clientIP.timeoutSeconds", "when session affinity type is ClientIP");
      } else if (seconds <= 0 || seconds > AFFINITY_MAX) {
        config.invalid(
            "clientIP.timeoutSeconds",
            seconds,
            "must be greater than 0 and less than " + AFFINITY_MAX);
      }
    }
  }

  /** Checks that ports and node ports are unique per protocol. */
  private static void samePorts(Part spec, String type) {
    Set<String> nodePorts = new HashSet<>();
    Set<String> ports = new HashSet<>();
    for (Part port : spec.parts("ports")) {
      long number = port.number("nodePort", 0);
      if (number != 0 && type.equals("ClusterIP")) {
        port.forbidden("nodePort", "may not be used when `type` is 'ClusterIP'");
      }
      if (number != 0 && !nodePorts.add(port.text("protocol") + number)) {
        port.duplicate("nodePort", number);
      }
    }
    for (Part port : spec.parts("ports")) {
      if (!ports.add(port.text("protocol") + port.number("port", 0))) {
        port.duplicate(
            "", JsonObject.of("port", port.number("port", 0), "protocol", port.text("protocol")));
      }
    }
  }

  private static void balancer(Part spec, boolean balanced, @Nullable JsonObject old) {
    List<String> ranges = spec.texts("loadBalancerSourceRanges");
    if (!ranges.isEmpty() && !balanced) {
      spec.forbidden("LoadBalancerSourceRanges", BALANCED_ONLY);
    }
    for (int i = 0; i < ranges.size(); i++) {
      if (!IpAddresses.isCidr(ranges.get(i).strip())) {
        spec.invalid(
            "LoadBalancerSourceRanges[" + i + "]",
            ranges.get(i).strip(),
            "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
      }
    }
    for (String name : List.of("allocateLoadBalancerNodePorts", "loadBalancerClass")) {
      if (spec.has(name) && !balanced) {
        spec.forbidden(name, BALANCED_ONLY);
      }
    }
    if (balanced) {
      spec.formed("loadBalancerClass", Names::qualifiedName);
      JsonObject before = old == null ? null : Validation.part(old, "spec");
      if (before != null
          && before.string("type", "").equals("LoadBalancer")
          && !Objects.equals(before.get("loadBalancerClass"), spec.value("loadBalancerClass"))) {
        spec.invalid(
            "loadBalancerClass", spec.value("loadBalancerClass"), "may not change once set");
      }
    }
  }

  private static void traffic(Part spec, String type) {
    List<String> policies = List.of("Cluster", "Local");
    boolean exposed =
        type.equals("LoadBalancer")
            || type.equals("NodePort")
            || type.equals("ClusterIP") && !spec.texts("externalIPs").isEmpty();
    String policy = spec.text("externalTrafficPolicy");
    if (exposed) {
      spec.chosen("externalTrafficPolicy", policies);
    } else if (!policy.isEmpty()) {
      spec.invalid(
          "externalTrafficPolicy", policy, "may only be set for externally-accessible services");
    }
    boolean checked = type.equals("LoadBalancer") && policy.equals("Local");
    long port = spec.number("healthCheckNodePort", 0);
    if (port != 0 && !checked) {
      spec.invalid(
          "healthCheckNodePort",
          port,
          "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
    } else if (port != 0) {
      ContainerValidation.portNumber(spec, "healthCheckNodePort");
    }
    spec.oneOf("internalTrafficPolicy", policies);
    spec.oneOf("trafficDistribution", List.of("PreferClose", "PreferSameZone", "PreferSameNode"));
  }
}
