package kontiki.orchestrator.api.validation;

import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;

/** Validates the load balancer status of Services and Ingresses. Stateless. */
final class LoadBalancerStatusValidation {
  private LoadBalancerStatusValidation() {}

  static void service(ValidatedObjectView service, @Nullable JsonObject old) {
    ValidatedObjectView status = service.child("status").child("loadBalancer");
    List<ValidatedObjectView> entries = status.children("ingress");
    if (!entries.isEmpty() && !service.child("spec").string("type").equals("LoadBalancer")) {
      status.forbidden("ingress", "may only be used when `spec.type` is 'LoadBalancer'");
      return;
    }
    for (ValidatedObjectView entry : entries) {
      entry.checkFormat("ip", IpValidation::ip);
      if (entry.string("ip").isEmpty()) {
        entry.forbidIfSet("ipMode", "may not be specified when `ip` is not set");
      } else {
        entry.oneOf("ipMode", List.of("Proxy", "VIP"));
      }
      hostname(entry);
    }
  }

  static void ingress(ValidatedObjectView ingress, @Nullable JsonObject old) {
    for (ValidatedObjectView entry :
        ingress.child("status").child("loadBalancer").children("ingress")) {
      entry.checkFormat("ip", IpValidation::ip);
      hostname(entry);
    }
  }

  private static void hostname(ValidatedObjectView entry) {
    entry.checkFormat("hostname", Names::dnsSubdomain);
    if (IpValidation.resemblesIp(entry.string("hostname"))) {
      entry.invalid("hostname", "must be a DNS name, not an IP address");
    }
  }
}
