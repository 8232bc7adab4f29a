package kontiki.orchestrator.apiserver.admission.quota;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.quota.QuotaUsage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.quota.QuotaCharge.Taken;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.storage.Storage;

/**
 * Enforces ResourceQuotas. Usage is charged to the quota's status before the object is stored, so
 * that several API servers together cannot exceed a limit. This plugin runs last. If the write then
 * fails, the quota controller releases the charge on its next recalculation.
 */
public final class ResourceQuotaAdmission implements AdmissionPlugin {
  /**
   * Resources that are not counted, in addition to those never stored, such as bindings and
   * reviews.
   */
  private static final Set<String> NOT_COUNTED = Set.of("events", "events.events.k8s.io");

  /** Resources whose usage can increase on update. */
  private static final Set<String> GROWING = Set.of(QuotaUsage.SERVICES, QuotaUsage.CLAIMS);

  private final StoredResource quotas;
  private final InstantSource clock;
  private final QuotaLedger ledger;

  public ResourceQuotaAdmission(StoredResource quotas, Storage storage, InstantSource clock) {
    this.quotas = quotas;
    this.clock = clock;
    this.ledger = new QuotaLedger(storage);
  }

  @Override
  public String name() {
    return "ResourceQuota";
  }

  @Override
  public void validate(AdmissionRequest request) {
    Call call = request.call();
    JsonObject object = request.object();
    String resource = call.resource().type().groupResource();
    if (object == null || call.namespace().isEmpty() || !mayTakeMore(request, resource)) {
      return;
    }
    List<Quota> present = new ArrayList<>();
    for (CachedObject each : quotas.cache().snapshot(call.namespace() + "/").objects()) {
      present.add(Quota.of(each.key(), each.tree(), each.revision()));
    }
    if (present.isEmpty()) {
      return;
    }
    JsonObject old = request.old();
    QuotaCharge charge =
        new QuotaCharge(
            resource,
            taken(resource, object),
            old == null ? null : taken(resource, old),
            call.options().dryRun());
    String refusal = ledger.charge(call.namespace(), present, charge);
    if (!refusal.isEmpty()) {
      throw Failures.forbidden(call.type().group(), call.type().plural(), call.name(), refusal);
    }
  }

  private Taken taken(String resource, JsonObject object) {
    return new Taken(object, QuotaUsage.of(resource, object, clock.instant()));
  }

  private static boolean mayTakeMore(AdmissionRequest request, String resource) {
    String part = request.call().subresource();
    return switch (request.operation()) {
      case CREATE ->
          part.isEmpty() && !NOT_COUNTED.contains(resource) && request.call().type().allows("get");
      case UPDATE ->
          part.isEmpty()
              ? GROWING.contains(resource)
              : part.equals("resize") && resource.equals(QuotaUsage.PODS);
      case DELETE, CONNECT -> false;
    };
  }
}
