package kontiki.orchestrator.apiserver.admission.quota;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import kontiki.orchestrator.api.quota.Amounts;
import kontiki.orchestrator.api.quota.QuotaUsage;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionPlugin;
import kontiki.orchestrator.apiserver.admission.AdmissionRequest;
import kontiki.orchestrator.apiserver.admission.quota.QuotaCharge.ObjectUsage;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.storage.Storage;
import org.jspecify.annotations.Nullable;

/**
 * Enforces ResourceQuotas. Usage is charged to the quota's status before the object is stored, so
 * that several API servers together cannot exceed a limit. This plugin runs last. If the write then
 * fails, the quota controller releases the charge on its next recalculation.
 */
public final class ResourceQuotaAdmission implements AdmissionPlugin {
  /** Resources that are not counted, besides those never stored, such as bindings and reviews. */
  private static final Set<String> NOT_COUNTED = Set.of("events", "events.events.k8s.io");

  /** Resources whose usage can increase on update. */
  private static final Set<String> CHARGED_ON_UPDATE =
      Set.of(QuotaUsage.SERVICES, QuotaUsage.CLAIMS);

  private final StoredResource quotas;
  private final InstantSource clock;
  private final QuotaEvaluator evaluator;
  private final List<LimitedResource> limitedResources;
  private final BiFunction<ResourceCall, JsonObject, Amounts> extendedUsageOfClaim;

  public ResourceQuotaAdmission(
      StoredResource quotas,
      Storage storage,
      InstantSource clock,
      BiFunction<ResourceCall, JsonObject, Amounts> extendedUsageOfClaim,
      List<LimitedResource> limitedResources) {
    this.limitedResources = limitedResources;
    this.extendedUsageOfClaim = extendedUsageOfClaim;
    this.quotas = quotas;
    this.clock = clock;
    this.evaluator = new QuotaEvaluator(storage);
  }

  @Override
  public void validate(AdmissionRequest request) {
    ResourceCall call = request.call();
    JsonObject object = request.object();
    String resource = call.resource().type().groupResource();
    if (object == null || call.namespace().isEmpty() || !mayIncreaseUsage(request, resource)) {
      return;
    }
    List<ResourceQuotaSnapshot> namespaceQuotas = new ArrayList<>();
    for (CachedObject each : quotas.cache().snapshot(call.namespace() + "/").objects()) {
      namespaceQuotas.add(ResourceQuotaSnapshot.of(each.key(), each.tree(), each.revision()));
    }
    // The API server's own objects must exist before any quota can.
    List<LimitedResource> limited = call.options().internal() ? List.of() : limitedResources;
    if (namespaceQuotas.isEmpty() && limited.isEmpty()) {
      return;
    }
    JsonObject old = request.old();
    QuotaCharge charge =
        new QuotaCharge(
            resource,
            usageOf(call, resource, object),
            old == null ? null : usageOf(call, resource, old),
            call.options().dryRun());
    String denial =
        limited.stream()
            .map(each -> each.denial(charge, namespaceQuotas))
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElseGet(() -> evaluator.charge(call.namespace(), namespaceQuotas, charge));
    if (!denial.isEmpty()) {
      throw ApiErrors.forbidden(call.type().group(), call.type().plural(), call.name(), denial);
    }
  }

  private ObjectUsage usageOf(ResourceCall call, String resource, JsonObject object) {
    Amounts usage = QuotaUsage.of(resource, object, clock.instant());
    return new ObjectUsage(
        object,
        resource.equals(QuotaUsage.DEVICE_CLAIMS)
            ? usage.plus(extendedUsageOfClaim.apply(call, object))
            : usage);
  }

  private static boolean mayIncreaseUsage(AdmissionRequest request, String resource) {
    String subresource = request.call().subresource();
    return switch (request.operation()) {
      case CREATE ->
          subresource.isEmpty()
              && !NOT_COUNTED.contains(resource)
              && request.call().type().allows("get");
      case UPDATE ->
          subresource.isEmpty()
              ? CHARGED_ON_UPDATE.contains(resource)
                  || resource.equals(QuotaUsage.PODS)
                      && hasDeadline(request.object()) != hasDeadline(request.old())
              : subresource.equals("resize") && resource.equals(QuotaUsage.PODS);
      case DELETE, CONNECT -> false;
    };
  }

  /** A pod that gets a deadline moves to the scope Terminating. */
  private static boolean hasDeadline(@Nullable JsonObject pod) {
    return pod != null && pod.at("spec", "activeDeadlineSeconds") != null;
  }
}
