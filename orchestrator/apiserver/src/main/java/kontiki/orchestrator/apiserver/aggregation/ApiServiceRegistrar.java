package kontiki.orchestrator.apiserver.aggregation;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.catalog.GroupVersion;
import kontiki.orchestrator.api.catalog.ResourceCatalog;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.aggregation.AggregatedBackend.Condition;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;

/**
 * Registers APIServices for local groups and updates the status of aggregated ones. Safe to run in
 * several API servers at once.
 */
public final class ApiServiceRegistrar {
  static final String RESOURCE = "apiservices.apiregistration.k8s.io";

  /** Marks the APIServices that this class creates and deletes. */
  private static final String AUTOMANAGED_LABEL = "kube-aggregator.kubernetes.io/automanaged";

  private static final long CORE_PRIORITY = 18_000;
  private static final long GROUP_PRIORITY = 17_000;
  private static final long CUSTOM_PRIORITY = 1_000;
  private static final long VERSION_PRIORITY = 15;
  private static final long CUSTOM_VERSION_PRIORITY = 100;

  private final ResourceRegistry registry;
  private final StoredResource resource;
  private final InstantSource clock;

  public ApiServiceRegistrar(ResourceRegistry registry, InstantSource clock) {
    this.registry = registry;
    this.resource = registry.resource(RESOURCE);
    this.clock = clock;
  }

  /** Creates missing APIServices for local groups, and deletes managed ones no longer served. */
  void syncLocal(ResourceCatalog served, List<CachedObject> existing) {
    Map<String, GroupVersion> missing = new HashMap<>();
    for (String group : served.groups()) {
      for (String version : served.versions(group)) {
        missing.put(version + "." + group, new GroupVersion(group, version));
      }
    }
    for (CachedObject each : existing) {
      boolean wanted = missing.remove(each.name()) != null;
      if (!wanted && each.labels().has(AUTOMANAGED_LABEL)) {
        registry
            .deleter()
            .deleteIfPresent(
                ResourceCall.internal(resource, "", each.name()), DeleteOptions.DEFAULT);
      }
    }
    missing.forEach((name, version) -> create(name, version, served));
  }

  private void create(String name, GroupVersion version, ResourceCatalog served) {
    boolean custom =
        served.resources(version.group(), version.version()).stream()
            .anyMatch(type -> !type.builtin());
    long priority =
        custom ? CUSTOM_PRIORITY : version.group().isEmpty() ? CORE_PRIORITY : GROUP_PRIORITY;
    JsonObject labels = JsonObject.of(AUTOMANAGED_LABEL, custom ? "true" : "onstart");
    JsonObject service =
        JsonObject.of(
            "metadata", JsonObject.of("name", name, "labels", labels),
            "spec",
                new JsonObject()
                    .put("group", version.group())
                    .put("version", version.version())
                    .put("groupPriorityMinimum", priority)
                    .put("versionPriority", custom ? CUSTOM_VERSION_PRIORITY : VERSION_PRIORITY));
    registry.createIfAbsent(ResourceCall.internal(resource, "", name), service);
    updateStatus(name, Condition.LOCAL);
  }

  /** Sets an APIService's Available condition if it has changed. */
  void updateStatus(String name, Condition condition) {
    CachedObject cached = resource.cached("", name);
    if (cached == null || !hasCondition(cached.tree(), condition)) {
      registry
          .writer()
          .guaranteedUpdate(
              ResourceCall.internal(resource, "", name).ofSubresource("status"),
              old -> hasCondition(old, condition) ? old : withCondition(old, condition));
    }
  }

  private static boolean hasCondition(JsonObject service, Condition condition) {
    return service.ensureObject("status").objects("conditions").stream()
        .anyMatch(each ->
            each.string("type", "").equals("Available")
                && each.string("status", "").equals(status(condition))
                && each.string("reason", "").equals(condition.reason())
                && each.string("message", "").equals(condition.message()));
  }

  private static String status(Condition condition) {
    return condition.available() ? "True" : "False";
  }

  private JsonObject withCondition(JsonObject service, Condition condition) {
    String since = Timestamps.seconds(clock.instant());
    for (JsonObject each : service.ensureObject("status").objects("conditions")) {
      if (each.string("type", "").equals("Available")
          && each.string("status", "").equals(status(condition))) {
        since = each.string("lastTransitionTime", since);
      }
    }
    JsonObject written =
        JsonObject.of(
            "lastTransitionTime", since,
            "message", condition.message(),
            "reason", condition.reason(),
            "status", status(condition),
            "type", "Available");
    service.ensureObject("status").put("conditions", JsonArray.of(written));
    return service;
  }
}
