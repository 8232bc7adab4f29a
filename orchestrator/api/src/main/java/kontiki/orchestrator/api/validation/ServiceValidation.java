package kontiki.orchestrator.api.validation;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/**
 * Validates Services (kubernetes, pkg/apis/core/validation). The registry checks whether IPs and
 * node ports are available. Stateless.
 */
final class ServiceValidation {
  private static final long AFFINITY_MAX = 86_400;
  private static final String LOAD_BALANCER_ONLY = "may only be used when `type` is 'LoadBalancer'";

  private static final String SOURCE_RANGES_ANNOTATION =
      "service.beta.kubernetes.io/load-balancer-source-ranges";
  private static final String TOPOLOGY_MODE_ANNOTATION = "service.kubernetes.io/topology-mode";
  private static final String TOPOLOGY_HINTS_ANNOTATION =
      "service.kubernetes.io/topology-aware-hints";

  private ServiceValidation() {}

  static void service(ValidatedObjectView service, @Nullable JsonObject old) {
    ValidatedObjectView spec = service.child("spec");
    String type = spec.string("type");
    boolean external = type.equals("ExternalName");
    // Kubernetes checks the cluster IPs before it allocates them, and stops if they are invalid.
    if (!external && !ClusterIpValidation.check(spec)) {
      return;
    }
    if (old != null) {
      update(spec, old.objectOrEmpty("spec"));
    }
    topologyAnnotations(service.child("metadata"));
    boolean headless = spec.strings("clusterIPs").equals(List.of("None"));
    if (spec.children("ports").isEmpty() && !headless && !external) {
      spec.required("ports", "");
    }
    if (headless && (type.equals("LoadBalancer") || type.equals("NodePort"))) {
      spec.invalid("clusterIPs[0]", "None", "may not be set to 'None' for " + type + " services");
    }
    if (external) {
      externalName(spec);
    }
    ports(spec);
    LabelValidation.labels(spec, "selector");
    affinity(spec);

    List<String> addresses = spec.strings("externalIPs");
    for (int i = 0; i < addresses.size(); i++) {
      spec.addInvalid(
          "externalIPs[" + i + "]", addresses.get(i), IpValidation.ip(addresses.get(i)));
      EndpointValidation.checkNonSpecialIp(spec, "externalIPs[" + i + "]", addresses.get(i));
    }
    spec.requireOneOf("type", List.of("ClusterIP", "ExternalName", "LoadBalancer", "NodePort"));
    checkDuplicatePorts(spec, type);
    sourceRanges(service, type.equals("LoadBalancer"));
    loadBalancer(spec, type.equals("LoadBalancer"), old);
    trafficPolicies(spec, type);
  }

  private static void update(ValidatedObjectView spec, JsonObject old) {
    ClusterIpValidation.update(spec, old);
    long port = spec.number("healthCheckNodePort", 0);
    long oldPort = old.integer("healthCheckNodePort", 0);
    if (needsHealthCheck(spec.fields()) && needsHealthCheck(old) && port != 0 && port != oldPort) {
      spec.forbidden("healthCheckNodePort", ValidatedObjectView.IMMUTABLE);
    }
  }

  private static boolean needsHealthCheck(JsonObject spec) {
    return spec.string("type", "").equals("LoadBalancer")
        && spec.string("externalTrafficPolicy", "").equals("Local");
  }

  private static void topologyAnnotations(ValidatedObjectView metadata) {
    ValidatedObjectView annotations = metadata.child("annotations");
    Object mode = annotations.value(TOPOLOGY_MODE_ANNOTATION);
    Object hints = annotations.value(TOPOLOGY_HINTS_ANNOTATION);
    if (mode != null && hints != null && !mode.equals(hints)) {
      annotations.invalid(
          "[" + TOPOLOGY_MODE_ANNOTATION + "]",
          mode,
          "must match annotations[" + TOPOLOGY_HINTS_ANNOTATION + "] when both are specified");
    }
  }

  private static void externalName(ValidatedObjectView spec) {
    for (String name : List.of("clusterIPs", "ipFamilies", "ipFamilyPolicy")) {
      spec.forbidIfSet(name, "may not be set for ExternalName services");
    }
    String name = spec.string("externalName");
    String trimmed = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    if (trimmed.isEmpty()) {
      spec.required("externalName", "");
    } else {
      spec.addInvalid("externalName", trimmed, Names.dnsSubdomain(trimmed));
    }
  }

  private static void ports(ValidatedObjectView spec) {
    List<ValidatedObjectView> ports = spec.children("ports");
    for (ValidatedObjectView port : ports) {
      if (ports.size() > 1) {
        port.requireFormat("name", Names::dnsLabel);
      } else {
        port.checkFormat("name", Names::dnsLabel);
      }
      ContainerValidation.portNumber(port, "port");
      port.requireOneOf("protocol", ContainerValidation.PROTOCOLS);
      if (port.has("targetPort")) {
        ProbeAndHookValidation.port(port, "targetPort");
      }
      port.checkFormatIfPresent("appProtocol", Names::qualifiedName);
    }
    ValidatedObjectView.checkUnique(ports, "name");
  }

  private static void affinity(ValidatedObjectView spec) {
    spec.requireOneOf("sessionAffinity", List.of("ClientIP", "None"));
    ValidatedObjectView config = spec.child("sessionAffinityConfig");
    if (spec.string("sessionAffinity").equals("None") && spec.has("sessionAffinityConfig")) {
      spec.forbidden("sessionAffinityConfig", "must not be set when session affinity is None");
    } else if (spec.string("sessionAffinity").equals("ClientIP")) {
      Long seconds = config.child("clientIP").number("timeoutSeconds");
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
  private static void checkDuplicatePorts(ValidatedObjectView spec, String type) {
    Set<String> nodePorts = new HashSet<>();
    Set<String> ports = new HashSet<>();
    for (ValidatedObjectView port : spec.children("ports")) {
      long number = port.number("nodePort", 0);
      if (number != 0 && type.equals("ClusterIP")) {
        port.forbidden("nodePort", "may not be used when `type` is 'ClusterIP'");
      }
      if (number != 0 && !nodePorts.add(port.string("protocol") + number)) {
        port.duplicate("nodePort", number);
      }
    }
    for (ValidatedObjectView port : spec.children("ports")) {
      if (!ports.add(port.string("protocol") + port.number("port", 0))) {
        port.duplicate(
            "", JsonObject.of("port", port.number("port", 0), "protocol", port.string("protocol")));
      }
    }
  }

  /** Validates the allowed client CIDRs. The field takes precedence over the older annotation. */
  private static void sourceRanges(ValidatedObjectView service, boolean isLoadBalancer) {
    ValidatedObjectView spec = service.child("spec");
    ValidatedObjectView annotations = service.child("metadata").child("annotations");
    List<String> cidrs = spec.strings("loadBalancerSourceRanges");
    if (!cidrs.isEmpty() && !isLoadBalancer) {
      spec.forbidden("LoadBalancerSourceRanges", LOAD_BALANCER_ONLY);
    }
    for (int i = 0; i < cidrs.size(); i++) {
      String cidr = cidrs.get(i).strip();
      spec.addInvalid("LoadBalancerSourceRanges[" + i + "]", cidr, IpValidation.cidr(cidr));
    }
    if (cidrs.isEmpty() && annotations.has(SOURCE_RANGES_ANNOTATION)) {
      String at = "[" + SOURCE_RANGES_ANNOTATION + "]";
      if (!isLoadBalancer) {
        annotations.forbidden(at, LOAD_BALANCER_ONLY);
      }
      String list = annotations.string(SOURCE_RANGES_ANNOTATION);
      for (String cidr : list.isBlank() ? new String[0] : list.split(",", -1)) {
        annotations.addInvalid(at, cidr.strip(), IpValidation.cidr(cidr.strip()));
      }
    }
  }

  private static void loadBalancer(
      ValidatedObjectView spec, boolean isLoadBalancer, @Nullable JsonObject old) {
    for (String name : List.of("allocateLoadBalancerNodePorts", "loadBalancerClass")) {
      if (spec.has(name) && !isLoadBalancer) {
        spec.forbidden(name, LOAD_BALANCER_ONLY);
      }
    }
    if (isLoadBalancer) {
      spec.checkFormatIfPresent("loadBalancerClass", Names::qualifiedName);
      JsonObject before = old == null ? null : old.objectOrEmpty("spec");
      if (before != null
          && before.string("type", "").equals("LoadBalancer")
          && !Objects.equals(before.get("loadBalancerClass"), spec.value("loadBalancerClass"))) {
        spec.invalid("loadBalancerClass", "may not change once set");
      }
    }
  }

  private static void trafficPolicies(ValidatedObjectView spec, String type) {
    List<String> policies = List.of("Cluster", "Local");
    boolean exposed =
        type.equals("LoadBalancer")
            || type.equals("NodePort")
            || type.equals("ClusterIP") && !spec.strings("externalIPs").isEmpty();
    String policy = spec.string("externalTrafficPolicy");
    if (exposed) {
      spec.requireOneOf("externalTrafficPolicy", policies);
    } else if (!policy.isEmpty()) {
      spec.invalid(
          "externalTrafficPolicy", policy, "may only be set for externally-accessible services");
    }

    long port = spec.number("healthCheckNodePort", 0);
    if (port != 0 && !needsHealthCheck(spec.fields())) {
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
