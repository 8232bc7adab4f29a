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
import kontiki.orchestrator.apiserver.registry.Call;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectMeta;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.status.Failures;
import kontiki.orchestrator.apiserver.status.StatusException;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code pods/eviction}: deletes a pod if its PodDisruptionBudget allows it. Each eviction
 * decrements the budget's allowed disruptions with a compare-and-set.
 */
final class EvictionRoute implements Subresources.Handler {
  private static final String BUDGETS = "poddisruptionbudgets.policy";

  /** The maximum number of attempts to evict a pending pod that keeps changing. */
  private static final int ATTEMPTS = 20;

  private final ResourceRegistry registry;
  private final Answers answers;
  private final InstantSource clock;

  EvictionRoute(ResourceRegistry registry, Answers answers, InstantSource clock) {
    this.registry = registry;
    this.answers = answers;
    this.clock = clock;
  }

  @Override
  public void serve(ApiRequest request, Call call, @Nullable Subresource part)
      throws InterruptedException {
    if (!request.info().verb().equals("create")) {
      throw Failures.methodNotAllowed();
    }
    JsonObject asked = Bodies.object(request).object();
    boolean old = asked.string("apiVersion", "").equals("policy/v1beta1");
    Bodies.checkKind(call, old ? "policy/v1beta1" : "policy/v1", "Eviction", asked);
    String name = ObjectMeta.name(asked);
    if (!name.isEmpty() && !name.equals(call.name())) {
      throw Failures.badRequest("name in URL does not match name in Eviction object");
    }
    JsonObject eviction = registry.gate().admit(call, asked);
    registry.gate().validate(call, eviction);
    JsonObject given = eviction.object("deleteOptions");
    DeleteOptions options = DeleteOptions.of(given == null ? new JsonObject() : given);
    evict(
        call.ofSubresource("").admitted(),
        options.asDryRun(options.dryRun() || call.options().dryRun()),
        ATTEMPTS);
    answers.other(
        request,
        201,
        JsonObject.of(
            "kind", "Status",
            "apiVersion", "v1",
            "metadata", new JsonObject(),
            "status", "Success",
            "code", 201L));
  }

  private void evict(Call call, DeleteOptions options, int attempts) throws InterruptedException {
    JsonObject pod = registry.reader().get(call, "").tree();
    String phase = String.valueOf(pod.stringAt("status", "phase"));
    boolean other = options.uid() != null && !options.uid().equals(ObjectMeta.uid(pod));
    boolean over =
        ObjectMeta.isBeingDeleted(pod) || phase.equals("Succeeded") || phase.equals("Failed");
    if (other || over) {
      delete(call, options);
      return;
    }
    Optional<JsonObject> budget = phase.equals("Pending") ? Optional.empty() : budgetOf(call, pod);
    boolean uncounted =
        budget.isPresent()
            && !PodConditions.is(pod, "Ready")
            && DisruptionBudget.letsUnreadyGo(budget.get());
    if (budget.isPresent() && !uncounted) {
      take(call, ObjectMeta.name(budget.get()), options.dryRun());
    }
    // If the decision depended on the pod's state, delete the pod only if it is unchanged.
    boolean asSeen = options.resourceVersion() == null && (uncounted || phase.equals("Pending"));
    try {
      String version = asSeen ? ObjectMeta.resourceVersion(pod) : options.resourceVersion();
      delete(call, options.withResourceVersion(mark(call, options, version)));
    } catch (StatusException e) {
      if (e.code() != 409 || !asSeen) {
        throw e;
      }
      if (uncounted) {
        throw DisruptionBudget.unknown(ObjectMeta.name(budget.get()));
      }
      if (attempts == 1) {
        throw e;
      }
      evict(call, options, attempts - 1);
    }
  }

  private Optional<JsonObject> budgetOf(Call call, JsonObject pod) throws InterruptedException {
    List<JsonObject> selecting = new ArrayList<>();
    for (CachedObject each :
        registry.reader().newest(registry.resource(BUDGETS), call.namespace()).objects()) {
      JsonObject selector = each.tree().objectAt("spec", "selector");
      if (LabelSelector.of(selector).matches(pod.objectAt("metadata", "labels"))) {
        selecting.add(each.tree().deepCopy());
      }
    }
    if (selecting.size() > 1) {
      throw Failures.internal(
          "This pod has more than one PodDisruptionBudget, which the eviction subresource does not"
              + " support.");
    }
    return selecting.stream().findFirst();
  }

  private void take(Call call, String budget, boolean dryRun) {
    Call status =
        Call.internal(registry.resource(BUDGETS), call.namespace(), budget).ofSubresource("status");
    registry
        .writer()
        .change(
            dryRun ? status.dry() : status,
            null,
            old -> DisruptionBudget.take(old, call.name(), clock.instant()));
  }

  /**
   * Adds the DisruptionTarget condition, which Jobs use to tell an eviction from a failure.
   *
   * @param version the resource version that the pod must still have; null for any
   * @return the resource version precondition for the deletion; null for none
   */
  private @Nullable String mark(Call call, DeleteOptions options, @Nullable String version) {
    if (options.dryRun()) {
      return version;
    }
    JsonObject marked =
        registry
            .writer()
            .change(
                call.ofSubresource("status").admitted(),
                old -> {
                  if (version != null && !version.equals(ObjectMeta.resourceVersion(old))) {
                    throw call.resource().modified(call.name());
                  }
                },
                old -> {
                  PodConditions.set(
                      old,
                      "DisruptionTarget",
                      "True",
                      "EvictionByEvictionAPI",
                      "Eviction API: evicting",
                      Timestamps.seconds(clock.instant()));
                  return old;
                });
    if (marked == null) {
      throw call.resource().notFound(call.name());
    }
    return version == null ? null : ObjectMeta.resourceVersion(marked);
  }

  private void delete(Call call, DeleteOptions options) {
    registry.deleter().delete(options.dryRun() ? call.dry() : call, options);
  }
}
