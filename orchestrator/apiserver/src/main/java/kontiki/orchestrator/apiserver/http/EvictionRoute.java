package kontiki.orchestrator.apiserver.http;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import kontiki.orchestrator.api.catalog.Subresource;
import kontiki.orchestrator.api.selector.LabelSelector;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code pods/eviction}: deletes a pod if its PodDisruptionBudget allows it. Each eviction
 * decrements the budget's allowed disruptions with a compare-and-set.
 */
record EvictionRoute(ResourceRegistry registry, ResponseWriter responses, InstantSource clock)
    implements SubresourceHandlers.Handler {
  private static final String BUDGETS = "poddisruptionbudgets.policy";

  /** The maximum number of attempts to evict a pending pod that keeps changing. */
  private static final int ATTEMPTS = 20;

  @Override
  public void serve(ApiRequest request, ResourceCall call, @Nullable Subresource subresource)
      throws InterruptedException {
    request.requireVerb("create");
    JsonObject body = RequestDecoder.readObject(request).object();
    boolean old = body.string("apiVersion", "").equals("policy/v1beta1");
    RequestDecoder.checkKind(call, old ? "policy/v1beta1" : "policy/v1", "Eviction", body);
    String name = ObjectMetadataAccessor.name(body);
    if (!name.isEmpty() && !name.equals(call.name())) {
      throw ApiErrors.badRequest("name in URL does not match name in Eviction object");
    }
    JsonObject eviction = registry.admissionAdapter().admit(call, body);
    registry.admissionAdapter().validate(call, eviction);
    DeleteOptions options = DeleteOptions.of(eviction.objectOrEmpty("deleteOptions"));
    evict(
        call.ofSubresource("").asAdmitted(),
        options.asDryRun(options.dryRun() || call.options().dryRun()),
        ATTEMPTS);
    responses.sendOtherKind(request, 201, ResponseWriter.successStatus().put("code", 201L));
  }

  private void evict(ResourceCall call, DeleteOptions options, int attempts)
      throws InterruptedException {
    JsonObject pod = registry.reader().get(call, "").tree();
    String phase = String.valueOf(pod.stringAt("status", "phase"));
    boolean uidMismatch =
        options.uid() != null && !options.uid().equals(ObjectMetadataAccessor.uid(pod));
    boolean terminating =
        ObjectMetadataAccessor.isBeingDeleted(pod)
            || phase.equals("Succeeded")
            || phase.equals("Failed");
    if (uidMismatch) {
      delete(call, options);
      return;
    }
    Optional<JsonObject> budget =
        terminating || phase.equals("Pending") ? Optional.empty() : budgetOf(call, pod);
    boolean bypassesBudget =
        budget.isPresent()
            && !PodConditions.isTrue(pod, "Ready")
            && DisruptionBudgetCheck.allowsUnhealthyEviction(budget.get());
    if (budget.isPresent() && !bypassesBudget) {
      decrementBudget(call, ObjectMetadataAccessor.name(budget.get()), options.dryRun());
    }
    // If the decision depended on the pod's state, delete the pod only if it is unchanged.
    boolean pinVersion =
        options.resourceVersion() == null
            && (bypassesBudget || (!terminating && phase.equals("Pending")));
    try {
      String version =
          pinVersion ? ObjectMetadataAccessor.resourceVersion(pod) : options.resourceVersion();
      delete(call, options.withResourceVersion(addDisruptionCondition(call, options, version)));
    } catch (StatusException e) {
      if (e.code() != 409 || !pinVersion) {
        throw e;
      }
      if (bypassesBudget) {
        throw DisruptionBudgetCheck.stillProcessing(ObjectMetadataAccessor.name(budget.get()));
      }
      if (attempts == 1) {
        throw e;
      }
      evict(call, options, attempts - 1);
    }
  }

  private Optional<JsonObject> budgetOf(ResourceCall call, JsonObject pod)
      throws InterruptedException {
    List<JsonObject> matching = new ArrayList<>();
    for (CachedObject each :
        registry.reader().latest(registry.resource(BUDGETS), call.namespace()).objects()) {
      JsonObject selector = each.tree().objectAt("spec", "selector");
      if (LabelSelector.of(selector).matches(pod.objectAt("metadata", "labels"))) {
        matching.add(each.tree().deepCopy());
      }
    }
    if (matching.size() > 1) {
      throw new StatusException(
          500,
          "",
          "This pod has more than one PodDisruptionBudget, which the eviction subresource does not"
              + " support.");
    }
    return matching.stream().findFirst();
  }

  private void decrementBudget(ResourceCall call, String budget, boolean dryRun) {
    ResourceCall status =
        ResourceCall.internal(registry.resource(BUDGETS), call.namespace(), budget)
            .ofSubresource("status");
    registry
        .writer()
        .guaranteedUpdate(
            dryRun ? status.asDryRun() : status,
            old -> DisruptionBudgetCheck.checkAndDecrement(old, call.name(), clock.instant()));
  }

  /**
   * Adds the DisruptionTarget condition, which Jobs use to tell an eviction from a failure.
   *
   * @param version the resource version that the pod must still have; null for any
   * @return the resource version precondition for the deletion; null for none
   */
  private @Nullable String addDisruptionCondition(
      ResourceCall call, DeleteOptions options, @Nullable String version) {
    if (options.dryRun()) {
      return version;
    }
    JsonObject marked =
        registry
            .writer()
            .updateExisting(
                call.ofSubresource("status").asAdmitted(),
                old -> {
                  if (version != null
                      && !version.equals(ObjectMetadataAccessor.resourceVersion(old))) {
                    throw call.modified();
                  }

                  PodConditions.set(
                      old,
                      "DisruptionTarget",
                      "True",
                      "EvictionByEvictionAPI",
                      "Eviction API: evicting",
                      Timestamps.seconds(clock.instant()));
                  return old;
                });

    return version == null ? null : ObjectMetadataAccessor.resourceVersion(marked);
  }

  private void delete(ResourceCall call, DeleteOptions options) {
    registry.deleter().delete(options.dryRun() ? call.asDryRun() : call, options);
  }
}
