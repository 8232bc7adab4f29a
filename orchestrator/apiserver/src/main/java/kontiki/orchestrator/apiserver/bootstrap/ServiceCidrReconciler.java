package kontiki.orchestrator.apiserver.bootstrap;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ServiceAllocator;
import kontiki.orchestrator.apiserver.registry.ServiceCidr;
import kontiki.orchestrator.apiserver.registry.ServiceCidrSource;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the default ServiceCIDR from the server's flags, and keeps IP and node port allocations
 * consistent with the services. Safe to run in several API servers at once.
 */
public final class ServiceCidrReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceCidrReconciler.class);

  private final ResourceRegistry registry;
  private final ServiceAllocator allocations;
  private final InstantSource clock;
  private final AtomicBoolean warned = new AtomicBoolean();

  public ServiceCidrReconciler(
      ResourceRegistry registry, ServiceAllocator allocations, InstantSource clock) {
    this.registry = registry;
    this.allocations = allocations;
    this.clock = clock;
  }

  public void maintain() {
    ensureDefaultServiceCidr();
    allocations.repairAddresses(registry.cache("services").snapshot(""));
    try {
      allocations.releaseLeakedPorts(
          registry.reader().latestWithUnreadable(registry.resource("services"), ""));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Creates the default ServiceCIDR if it is missing, and sets its Ready condition once. */
  void ensureDefaultServiceCidr() {
    StoredResource resource = registry.resource(ServiceCidrSource.RESOURCE);
    ResourceCall call = ResourceCall.internal(resource, "", ServiceCidrSource.DEFAULT);
    JsonArray desired =
        JsonArray.copyOf(
            allocations.configuredCidrs().stream().map(ServiceCidr::toString).toList());
    CachedObject cached = resource.cache().get(call.key());
    if (cached == null) {
      JsonObject metadata = JsonObject.of("name", call.name());
      JsonObject spec = JsonObject.of("cidrs", desired.deepCopy());
      registry.createIfAbsent(call, JsonObject.of("metadata", metadata, "spec", spec));
    }
    JsonObject existing = cached == null ? new JsonObject() : cached.tree();
    if (cached != null && !desired.equals(existing.at("spec", "cidrs"))) {
      if (warned.compareAndSet(false, true)) {
        LOG.warn(
            "the ServiceCIDR {} has {}, but this server was started with {}: using the ServiceCIDR",
            ServiceCidrSource.DEFAULT,
            existing.at("spec", "cidrs"),
            desired);
      }
    } else if (!ObjectMetadataAccessor.isBeingDeleted(existing)
        && ServiceCidrSource.readiness(existing).isEmpty()) {
      registry.writer().guaranteedUpdate(call.ofSubresource("status"), this::markReady);
    }
  }

  private JsonObject markReady(JsonObject serviceCidr) {
    if (ServiceCidrSource.readiness(serviceCidr).isEmpty()) {
      JsonObject condition =
          new JsonObject()
              .put("type", "Ready")
              .put("status", "True")
              .put("lastTransitionTime", Timestamps.seconds(clock.instant()))
              .put("reason", "")
              .put("message", "Kubernetes default Service CIDR is ready");
      serviceCidr.ensureObject("status").put("conditions", JsonArray.of(condition));
    }
    return serviceCidr;
  }
}
