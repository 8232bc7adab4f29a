package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.util.Collection;
import java.util.List;
import kontiki.node.proxy.rules.ServicePlan;

/**
 * The plans for all services as one node sees them. A service whose objects are still the same has
 * the plans that it had. For one thread.
 */
public final class ServiceView {
  private Viewpoint viewpoint;
  private PerService<ServicePlan> plans;

  public ServiceView(String node) {
    this.viewpoint = new Viewpoint(node, "");
    this.plans = from(viewpoint);
  }

  private static PerService<ServicePlan> from(Viewpoint node) {
    return new PerService<>((service, slices) ->
        ClusterView.servicePorts(service, slices, node).stream().map(ServicePlan::of).toList());
  }

  /** Says in which zone the node is; empty for none. */
  public void inZone(String zone) {
    if (!zone.equals(viewpoint.zone())) {
      viewpoint = new Viewpoint(viewpoint.node(), zone);
      plans = from(viewpoint);
    }
  }

  /** The plans, in the order of the services. */
  public List<ServicePlan> plans(Collection<Service> services, Collection<EndpointSlice> slices) {
    return plans.of(services, slices);
  }
}
