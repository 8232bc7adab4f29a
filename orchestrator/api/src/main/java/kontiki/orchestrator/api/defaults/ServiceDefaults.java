package kontiki.orchestrator.api.defaults;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/** Sets the defaults of Services, Endpoints, EndpointSlices, NetworkPolicies and IngressClasses. */
final class ServiceDefaults {
  private ServiceDefaults() {}

  static void service(JsonObject service) {
    JsonObject spec = service.ensureObject("spec");
    FieldDefaulter.setIfEmpty(spec, "sessionAffinity", "None");
    switch (spec.string("sessionAffinity", "")) {
      case "None" -> spec.remove("sessionAffinityConfig");
      case "ClientIP" ->
          FieldDefaulter.setIfNull(
              spec.ensureObject("sessionAffinityConfig").ensureObject("clientIP"),
              "timeoutSeconds",
              10_800);
      default -> {
        // Validation rejects other values.
      }
    }
    FieldDefaulter.setIfEmpty(spec, "type", "ClusterIP");
    for (JsonObject port : spec.objects("ports")) {
      FieldDefaulter.setIfEmpty(port, "protocol", "TCP");
      Object target = port.get("targetPort");
      if (target == null || target.equals(0L) || target.equals("")) {
        port.put("targetPort", port.integer("port", 0));
      }
    }
    trafficPolicies(spec);
    boolean isLoadBalancer = spec.string("type", "").equals("LoadBalancer");
    for (JsonObject ingress : loadBalancerIngress(service)) {
      if (isLoadBalancer && !ingress.string("ip", "").isEmpty()) {
        FieldDefaulter.setIfNull(ingress, "ipMode", "VIP");
      }
    }
  }

  private static void trafficPolicies(JsonObject spec) {
    String type = spec.string("type", "");
    boolean isLoadBalancer = type.equals("LoadBalancer");
    boolean usesNodePorts = isLoadBalancer || type.equals("NodePort");
    if (usesNodePorts || type.equals("ClusterIP") && !spec.strings("externalIPs").isEmpty()) {
      FieldDefaulter.setIfEmpty(spec, "externalTrafficPolicy", "Cluster");
    }
    if (usesNodePorts || type.equals("ClusterIP")) {
      FieldDefaulter.setIfNull(spec, "internalTrafficPolicy", "Cluster");
    }
    if (isLoadBalancer) {
      FieldDefaulter.setIfNull(spec, "allocateLoadBalancerNodePorts", true);
    }
  }

  private static List<JsonObject> loadBalancerIngress(JsonObject service) {
    return service.objectOrEmpty("status", "loadBalancer").objects("ingress");
  }

  static void endpoints(JsonObject endpoints) {
    for (JsonObject subset : endpoints.objects("subsets")) {
      for (JsonObject port : subset.objects("ports")) {
        FieldDefaulter.setIfEmpty(port, "protocol", "TCP");
      }
    }
  }

  static void endpointSlice(JsonObject slice) {
    for (JsonObject port : slice.objects("ports")) {
      FieldDefaulter.setIfNull(port, "name", "");
      FieldDefaulter.setIfNull(port, "protocol", "TCP");
    }
  }

  static void networkPolicy(JsonObject policy) {
    JsonObject spec = policy.ensureObject("spec");
    if (spec.strings("policyTypes").isEmpty()) {
      JsonArray types = JsonArray.of("Ingress");
      if (!spec.objects("egress").isEmpty()) {
        types.append("Egress");
      }
      spec.put("policyTypes", types);
    }
    for (String direction : new String[] {"ingress", "egress"}) {
      for (JsonObject rule : spec.objects(direction)) {
        for (JsonObject port : rule.objects("ports")) {
          FieldDefaulter.setIfNull(port, "protocol", "TCP");
        }
      }
    }
  }

  static void ingressClass(JsonObject ingressClass) {
    FieldDefaulter.setIfNull(ingressClass.objectAt("spec", "parameters"), "scope", "Cluster");
  }
}
