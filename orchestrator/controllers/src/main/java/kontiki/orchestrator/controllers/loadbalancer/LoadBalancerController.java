package kontiki.orchestrator.controllers.loadbalancer;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.Service;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each LoadBalancer Service one pool address per IP family. A status condition tells the
 * proxies that one of them must announce the address. All Services share one queue key, so only one
 * worker allocates at a time. Assignments are remembered until the cache reflects them.
 */
public final class LoadBalancerController extends Controller {
  /** The condition that marks a Service whose address a node announces. */
  static final String CONDITION = "kontiki.io/AddressFromPool";

  private static final String ALL = "services";

  private final Resource<Service> services = client.resource(Service.class);
  private final Store<Service> store = cluster.services.store();
  private final Events events = eventRecorder("service-controller");
  private final LoadBalancerAddressPool pool;
  private final Map<String, List<String>> assigned = new HashMap<>();
  private final Map<String, String> lastErrors = new HashMap<>();

  public LoadBalancerController(ControllerContext context, LoadBalancerAddressPool pool) {
    super("load-balancer", context);
    this.pool = pool;
    addLoop(this::reconcile);
    cluster.services.handler(ResourceHandler.each(service -> queue.add(ALL)));
  }

  private @Nullable Duration reconcile(String key) {
    List<Service> all = store.list();
    Set<String> known = new HashSet<>();
    for (Service service : all) {
      String uid = service.getMetadata().getUid();
      known.add(uid);
      assigned.remove(uid, LoadBalancerPlan.addresses(service));
    }
    assigned.keySet().retainAll(known);
    lastErrors.keySet().retainAll(known);
    ApiException failure = null;
    Set<String> notReleased = new HashSet<>();
    for (LoadBalancerPlan.Step step : LoadBalancerPlan.decide(all, pool, assigned)) {
      try {
        if (!(step instanceof LoadBalancerPlan.Step.Assign assign)
            || Collections.disjoint(assign.addresses(), notReleased)) {
          execute(step);
        }
      } catch (ApiException e) {
        // Continue with the other Services, but do not give them an address that this one still
        // has.
        notReleased.addAll(LoadBalancerPlan.addresses(step.service()));
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return null;
  }

  private void execute(LoadBalancerPlan.Step step) {
    String uid = step.service().getMetadata().getUid();
    switch (step) {
      case LoadBalancerPlan.Step.Assign assign -> {
        List<Object> ingress = new ArrayList<>();
        assign.addresses().forEach(address -> ingress.add(Map.of("ip", address)));
        patchStatus(assign.service(), ingress, List.of(condition()));
        assigned.put(uid, assign.addresses());
        lastErrors.remove(uid);
        events.normal(
            assign.service(),
            "EnsuredLoadBalancer",
            "Assigned address " + String.join(" and ", assign.addresses()));
      }
      case LoadBalancerPlan.Step.Release release -> {
        patchStatus(release.service(), List.of(), List.of());
        assigned.put(uid, List.of());
      }
      case LoadBalancerPlan.Step.Reject reject -> {
        if (!reject.message().equals(lastErrors.put(uid, reject.message()))) {
          events.warning(reject.service(), "SyncLoadBalancerFailed", reject.message());
        }
      }
    }
  }

  /** Patches the status, preserving conditions set by other clients. */
  private void patchStatus(Service service, List<Object> ingress, List<Object> ownConditions) {
    List<Object> conditions = new ArrayList<>(ownConditions);
    if (service.getStatus() != null && service.getStatus().getConditions() != null) {
      for (Condition one : service.getStatus().getConditions()) {
        if (!CONDITION.equals(one.getType())) {
          conditions.add(one);
        }
      }
    }
    services
        .inNamespace(service.getMetadata().getNamespace())
        .mergePatchStatus(
            service.getMetadata().getName(),
            Map.of(
                "metadata",
                Map.of("uid", service.getMetadata().getUid()),
                "status",
                Map.of("conditions", conditions, "loadBalancer", Map.of("ingress", ingress))));
  }

  private Condition condition() {
    return new ConditionBuilder()
        .withType(CONDITION)
        .withStatus("True")
        .withReason("Given")
        .withMessage("a node announces the address")
        .withLastTransitionTime(Timestamps.format(clock.instant()))
        .build();
  }
}
