package kontiki.orchestrator.apiserver.limits;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.admission.AdmissionSettings;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.cache.WatchCache;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Capacity;
import kontiki.orchestrator.apiserver.limits.NamespaceLimits.Mode;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;

/**
 * Reads the limits of namespaces from the cached Namespaces and ResourceQuotas. Thread-safe.
 *
 * @param plugins the enabled admission plugins
 */
public record NamespaceLimitSource(
    WatchCache namespaces, WatchCache quotas, Supplier<Capacity> capacity, Set<String> plugins) {
  /** The cluster itself depends on writes to these, and they grow with it. */
  static final Set<String> WITHOUT_DEFAULTS = Set.of("kube-system", "kube-node-lease");

  /** While this stays equal, no limit changes. */
  record Version(long changes, Capacity capacity) {}

  Version version() {
    return new Version(namespaces.changes() + quotas.changes(), capacity.get());
  }

  NamespaceLimits limitsOf(String namespace) {
    List<JsonObject> applied =
        plugins.contains("ResourceQuota")
            ? quotas.snapshot(namespace + "/").objects().stream().map(CachedObject::tree).toList()
            : List.of();
    return NamespaceLimits.of(modeOf(namespace), capacity.get(), applied);
  }

  /** A cluster that an earlier release created has no annotation, so it only warns. */
  private Mode modeOf(String namespace) {
    if (WITHOUT_DEFAULTS.contains(namespace)
        || !plugins.contains(AdmissionSettings.NAMESPACE_LIMITS)) {
      return Mode.OFF;
    }
    return Mode.parse(annotation(namespace), Mode.parse(annotation("kube-system"), Mode.WARN));
  }

  private String annotation(String namespace) {
    CachedObject object = namespaces.getByName(namespace);
    return object == null
        ? ""
        : ObjectMetadataAccessor.annotation(object.tree(), NamespaceLimits.ANNOTATION);
  }
}
