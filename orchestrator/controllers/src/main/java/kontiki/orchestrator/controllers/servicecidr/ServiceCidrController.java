package kontiki.orchestrator.controllers.servicecidr;

import io.fabric8.kubernetes.api.model.networking.v1.IPAddress;
import io.fabric8.kubernetes.api.model.networking.v1.ServiceCIDR;
import java.time.Duration;
import java.time.InstantSource;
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
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/**
 * Marks ServiceCIDRs as ready, and blocks the deletion of one while a Service has an IP that no
 * other ServiceCIDR covers.
 */
public final class ServiceCidrController implements Controller {
  private final Resource<ServiceCIDR> ranges;
  private final Resource<IPAddress> addresses;
  private final Store<ServiceCIDR> knownRanges;
  private final Store<IPAddress> knownAddresses;
  private final InstantSource clock;
  private final WorkQueue<String> queue;
  private final WorkLoop<String> loop;

  public ServiceCidrController(ControllerContext context) {
    this.ranges = context.client().resource(ServiceCIDR.class);
    this.addresses = context.client().resource(IPAddress.class);
    this.knownRanges = context.cluster().serviceRanges.store();
    this.knownAddresses = context.cluster().addresses.store();
    this.clock = context.clock();
    this.queue = new WorkQueue<>(clock);
    this.loop = new WorkLoop<>(name(), queue, this::reconcile);
    context
        .cluster()
        .serviceRanges
        .handler(
            ResourceHandler.each(range -> {
              queue.add(Store.key(range));
              lookAtThoseThatGo();
            }));
    context.cluster().addresses.handler(ResourceHandler.each(_ -> lookAtThoseThatGo()));
  }

  @Override
  public String name() {
    return "service-cidr";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
  }

  private void lookAtThoseThatGo() {
    knownRanges.list().stream()
        .filter(RangePlan::isBeingDeleted)
        .forEach(range -> queue.add(Store.key(range)));
  }

  private @Nullable Duration reconcile(String key) {
    Optional<ServiceCIDR> known = knownRanges.get(key);
    if (known.isEmpty()) {
      return null;
    }
    ServiceCIDR range = known.get();
    RangePlan plan = decide(range, knownAddresses.list());
    if (plan instanceof RangePlan.Release) {
      // The cache may be stale, so list the IPAddresses from the API server before removing the
      // finalizer.
      plan = decide(range, addresses.listAll(ListOptions.ALL).items());
    }
    return carryOut(plan, range);
  }

  private RangePlan decide(ServiceCIDR range, Collection<IPAddress> taken) {
    return RangePlan.decide(range, knownRanges.list(), taken, clock.instant());
  }

  private @Nullable Duration carryOut(RangePlan plan, ServiceCIDR range) {
    switch (plan) {
      case RangePlan.Rest _ -> {}
      case RangePlan.Hold _ -> {
        List<String> finalizers = new ArrayList<>(range.getMetadata().getFinalizers());
        finalizers.add(RangePlan.FINALIZER);
        setFinalizers(range, finalizers);
      }
      case RangePlan.Tell tell -> tell(range, tell);
      case RangePlan.Wait wait -> {
        return wait.time();
      }
      case RangePlan.Release _ -> {
        List<String> finalizers = new ArrayList<>(range.getMetadata().getFinalizers());
        finalizers.remove(RangePlan.FINALIZER);
        setFinalizers(range, finalizers);
      }
    }
    return null;
  }

  private void setFinalizers(ServiceCIDR range, List<String> finalizers) {
    String version = range.getMetadata().getResourceVersion();
    ranges.mergePatch(
        range.getMetadata().getName(),
        Map.of("metadata", Map.of("resourceVersion", version, "finalizers", finalizers)));
  }

  private void tell(ServiceCIDR range, RangePlan.Tell tell) {
    Map<String, String> condition =
        Map.of(
            "type",
            "Ready",
            "status",
            tell.ready() ? "True" : "False",
            "reason",
            tell.reason(),
            "message",
            tell.message(),
            "lastTransitionTime",
            Timestamps.seconds(clock.instant()));
    String version = range.getMetadata().getResourceVersion();
    ranges.mergePatchStatus(
        range.getMetadata().getName(),
        Map.of(
            "metadata",
            Map.of("resourceVersion", version),
            "status",
            Map.of("conditions", List.of(condition))));
  }
}
