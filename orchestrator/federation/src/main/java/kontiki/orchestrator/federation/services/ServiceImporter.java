package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.ObjectFields.label;
import static kontiki.orchestrator.federation.api.ObjectFields.name;
import static kontiki.orchestrator.federation.api.ObjectFields.namespace;
import static kontiki.orchestrator.federation.api.ObjectFields.resourceVersion;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies import plans to a member, and deletes the imported objects that no plan contains. An
 * import that fails does not affect the others. Not thread-safe.
 */
final class ServiceImporter {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceImporter.class);

  private record Applied(JsonObject desired, String resourceVersion) {}

  private final ClusterClient member;
  private final InstantSource clock;

  /** The last write to each path, so that unchanged objects are not written again. */
  private final Map<String, Applied> applied = new HashMap<>();

  /** The imported objects that the current pass has not applied yet, by path. */
  private final Map<String, JsonObject> remaining = new HashMap<>();

  private Map<ServiceName, String> lastErrors = Map.of();

  ServiceImporter(ClusterClient member, InstantSource clock) {
    this.member = member;
    this.clock = clock;
  }

  /** Returns the error of each import that failed. */
  Map<ServiceName, String> sync(Map<ServiceName, MergedService> services, String localCluster) {
    remaining.clear();
    for (ApiKind kind : List.of(ApiKind.SERVICE_IMPORT, ApiKind.SERVICE, ApiKind.ENDPOINT_SLICE)) {
      member
          .poll(kind, "", ImportPlan.MANAGED_LABEL)
          .forEach(object -> remaining.put(path(kind, object), object));
    }
    applied.keySet().retainAll(remaining.keySet());
    Map<ServiceName, String> errors = new HashMap<>();
    services.forEach((service, merged) ->
        attempt(
            service,
            errors,
            () -> importService(service, new ImportPlan(merged, localCluster), errors)));
    remaining.forEach((path, object) -> {
      ServiceName service = new ServiceName(namespace(object), label(object, ServiceName.LABEL));
      // Keep a Service whose replacement failed, but never keep withdrawn endpoints.
      if (!errors.containsKey(service) || object.has("addressType")) {
        attempt(service, errors, () -> member.deleteUnchanged(path, object));
      }
    });
    errors.forEach((service, error) -> {
      if (!error.equals(lastErrors.get(service))) {
        LOG.warn("event=import-failed service={} error={}", service, error);
      }
    });
    lastErrors = errors;
    return errors;
  }

  private void importService(
      ServiceName service, ImportPlan plan, Map<ServiceName, String> errors) {
    JsonObject derived = plan.derivedService();
    JsonObject stored = remaining.getOrDefault(path(ApiKind.SERVICE, derived), new JsonObject());
    try {
      stored = apply(ApiKind.SERVICE, derived);
    } catch (ApiException | IllegalStateException e) {
      errors.put(service, String.valueOf(e.getMessage()));
    }
    for (JsonObject slice : plan.endpointSlices()) {
      attempt(service, errors, () -> apply(ApiKind.ENDPOINT_SLICE, slice));
    }
    JsonObject imported = apply(ApiKind.SERVICE_IMPORT, plan.serviceImport(stored));
    String error = errors.getOrDefault(service, "");
    StatusCondition ready =
        StatusCondition.of("Ready", error.isEmpty(), error.isEmpty() ? "Ready" : "Failed", error);
    List<JsonObject> clusters =
        plan.merged().exports().stream()
            .map(ExportedService::cluster)
            .distinct()
            .map(cluster -> JsonObject.of("cluster", cluster))
            .toList();
    member.updateStatus(
        ApiKind.SERVICE_IMPORT,
        imported,
        StatusCondition.toStatus(
                List.of(ready, plan.endpointsCondition()), imported, clock.instant())
            .put("clusters", JsonArray.copyOf(clusters)));
  }

  private JsonObject apply(ApiKind kind, JsonObject desired) {
    String path = path(kind, desired);
    JsonObject existing = remaining.remove(path);
    if (existing == null) {
      if (member.connection().find(path).isPresent()) {
        throw new IllegalStateException(
            "the %s %s exists and was not created by federation; delete it to import the Service"
                .formatted(kind.resource().kind(), name(desired)));
      }
    } else if (new Applied(desired, resourceVersion(existing)).equals(applied.get(path))) {
      return existing;
    }
    JsonObject stored = member.apply(kind, desired);
    applied.put(path, new Applied(desired, resourceVersion(stored)));
    return stored;
  }

  private static void attempt(
      ServiceName service, Map<ServiceName, String> errors, Runnable action) {
    try {
      action.run();
    } catch (RuntimeException e) {
      errors.putIfAbsent(service, String.valueOf(e.getMessage()));
    }
  }

  private static String path(ApiKind kind, JsonObject object) {
    return kind.path(namespace(object), name(object));
  }
}
