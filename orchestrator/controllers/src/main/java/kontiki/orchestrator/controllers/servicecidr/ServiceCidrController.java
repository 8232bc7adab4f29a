package kontiki.orchestrator.controllers.servicecidr;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ListOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Marks ServiceCIDRs as ready, and blocks the deletion of one while a Service has an IP that no
 * other ServiceCIDR covers.
 */
public final class ServiceCidrController extends Controller {
  private final Resource<ServiceCIDR> serviceCidrs = client.resource(ServiceCIDR.class);
  private final Resource<IPAddress> addresses = client.resource(IPAddress.class);
  private final Store<ServiceCIDR> serviceCidrStore = cluster.serviceCidrs.store();
  private final Store<IPAddress> addressStore = cluster.ipAddresses.store();

  public ServiceCidrController(ControllerContext context) {
    super("service-cidr", context);
    addLoop(cluster.serviceCidrs, this::reconcile);
    cluster.serviceCidrs.handler(
        ResourceHandler.each(serviceCidr -> {
          enqueue(serviceCidr);
          enqueueTerminating();
        }));
    cluster.ipAddresses.handler(ResourceHandler.each(_ -> enqueueTerminating()));
  }

  private void enqueueTerminating() {
    serviceCidrStore.list().stream()
        .filter(ServiceCIDR::isMarkedForDeletion)
        .forEach(this::enqueue);
  }

  private @Nullable Duration reconcile(String key) {
    Optional<ServiceCIDR> cached = serviceCidrStore.get(key);
    if (cached.isEmpty()) {
      return null;
    }
    ServiceCIDR serviceCidr = cached.get();
    ServiceCidrPlan plan = decide(serviceCidr, addressStore.list());
    if (plan instanceof ServiceCidrPlan.RemoveFinalizer) {
      // The cache may be stale, so list the IPAddresses from the API server before removing the
      // finalizer.
      plan = decide(serviceCidr, addresses.listAll(ListOptions.ALL).items());
    }
    return execute(plan, serviceCidr);
  }

  private ServiceCidrPlan decide(ServiceCIDR serviceCidr, Collection<IPAddress> allocated) {
    return ServiceCidrPlan.decide(serviceCidr, serviceCidrStore.list(), allocated, clock.instant());
  }

  private @Nullable Duration execute(ServiceCidrPlan plan, ServiceCIDR serviceCidr) {
    switch (plan) {
      case ServiceCidrPlan.NoChange _ -> {}
      case ServiceCidrPlan.AddFinalizer _ -> {
        List<String> finalizers = new ArrayList<>(serviceCidr.getMetadata().getFinalizers());
        finalizers.add(ServiceCidrPlan.FINALIZER);
        setFinalizers(serviceCidr, finalizers);
      }
      case ServiceCidrPlan.SetReadyCondition update -> setReadyCondition(serviceCidr, update);
      case ServiceCidrPlan.Wait wait -> {
        return wait.time();
      }
      case ServiceCidrPlan.RemoveFinalizer _ -> {
        List<String> finalizers = new ArrayList<>(serviceCidr.getMetadata().getFinalizers());
        finalizers.remove(ServiceCidrPlan.FINALIZER);
        setFinalizers(serviceCidr, finalizers);
      }
    }
    return null;
  }

  private void setFinalizers(ServiceCIDR serviceCidr, List<String> finalizers) {
    String version = serviceCidr.getMetadata().getResourceVersion();
    serviceCidrs.mergePatch(
        serviceCidr.getMetadata().getName(),
        Map.of("metadata", Map.of("resourceVersion", version, "finalizers", finalizers)));
  }

  private void setReadyCondition(
      ServiceCIDR serviceCidr, ServiceCidrPlan.SetReadyCondition update) {
    Condition condition =
        new ConditionBuilder()
            .withType("Ready")
            .withStatus(update.ready() ? "True" : "False")
            .withReason(update.reason())
            .withMessage(update.message())
            .withLastTransitionTime(Timestamps.seconds(clock.instant()))
            .build();
    String version = serviceCidr.getMetadata().getResourceVersion();
    serviceCidrs.mergePatchStatus(
        serviceCidr.getMetadata().getName(),
        Map.of(
            "metadata",
            Map.of("resourceVersion", version),
            "status",
            Map.of("conditions", List.of(condition))));
  }
}
