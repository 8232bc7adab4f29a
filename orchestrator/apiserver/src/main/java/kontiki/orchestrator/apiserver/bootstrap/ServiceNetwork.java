package kontiki.orchestrator.apiserver.bootstrap;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.AddressRange;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.ServiceAllocations;
import kontiki.orchestrator.apiserver.registry.ServiceRanges;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the default ServiceCIDR from the server's flags, and keeps IPAddress objects consistent
 * with the services. Safe to run in several API servers at once.
 */
public final class ServiceNetwork {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceNetwork.class);

  private final ResourceRegistry registry;
  private final ServiceAllocations allocations;
  private final InstantSource clock;
  private final AtomicBoolean warned = new AtomicBoolean();

  public ServiceNetwork(
      ResourceRegistry registry, ServiceAllocations allocations, InstantSource clock) {
    this.registry = registry;
    this.allocations = allocations;
    this.clock = clock;
  }

  public void maintain() {
    keepRange();
    allocations.repairAddresses(registry.cache("services").snapshot("").objects());
  }

  /** Creates the default ServiceCIDR if it is missing, and sets its Ready condition once. */
  void keepRange() {
    StoredResource resource = registry.resource(ServiceRanges.RESOURCE);
    Call call = Call.internal(resource, "", ServiceRanges.DEFAULT);
    JsonArray wanted =
        JsonArray.copyOf(allocations.addresses().stream().map(AddressRange::toString).toList());
    CachedObject known = resource.cache().get(call.key());
    if (known == null) {
      create(call, wanted);
    }
    JsonObject present = known == null ? new JsonObject() : known.tree();
    if (known != null && !wanted.equals(present.at("spec", "cidrs"))) {
      if (warned.compareAndSet(false, true)) {
        LOG.warn(
            "the ServiceCIDR {} has {}, but this server was started with {}: using the ServiceCIDR",
            ServiceRanges.DEFAULT,
            present.at("spec", "cidrs"),
            wanted);
      }
    } else if (!ObjectMeta.isBeingDeleted(present) && ServiceRanges.readiness(present).isEmpty()) {
      registry.writer().change(call.ofSubresource("status"), null, this::ready);
    }
  }

  private void create(Call call, JsonArray ranges) {
    JsonObject object =
        JsonObject.of(
            "metadata", JsonObject.of("name", call.name()),
            "spec", JsonObject.of("cidrs", ranges.deepCopy()));
    try {
      registry.writer().create(call, registry.forms().accept(call, object, List.of()));
    } catch (StatusException e) {
      // Another API server created it first.
      if (e.code() != 409) {
        throw e;
      }
    }
  }

  private JsonObject ready(JsonObject range) {
    if (ServiceRanges.readiness(range).isEmpty()) {
      JsonObject condition =
          JsonObject.of(
              "type",
              "Ready",
              "status",
              "True",
              "lastTransitionTime",
              Timestamps.seconds(clock.instant()),
              "reason",
              "",
              "message",
              "Kubernetes default Service CIDR is ready");
      range.ensureObject("status").put("conditions", JsonArray.of(condition));
    }
    return range;
  }
}
