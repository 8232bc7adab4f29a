package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import java.util.List;
import kontiki.node.proxy.input.ProxySkippedObjectWarning;
import kontiki.node.proxy.rules.ServicePlan;

/**
 * The plans for one Service and its slices, before conflicts with other Services are resolved.
 *
 * @param size the approximate number of rules that the plans need
 */
record TranslatedService(
    Service service, List<ServicePlan> plans, long size, List<ProxySkippedObjectWarning> problems) {

  /** Returns a result without rules, so that connections to the Service's ClusterIP are refused. */
  static TranslatedService rejected(Service service, String reason) {
    ProxySkippedObjectWarning problem =
        new ProxySkippedObjectWarning(
            service, "ServiceNotProxied", "the Service gets no traffic: " + reason);
    return new TranslatedService(service, List.of(), 0, List.of(problem));
  }
}
