package kontiki.orchestrator.apiserver.registry;

import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;
import kontiki.orchestrator.api.catalog.ResourceType;

/** The number of stored objects of each resource, from the watch caches. Thread-safe. */
public record ObjectCountMetrics(ResourceRegistry registry) {
  private static final String HELP = "Stored objects, or -1 until the watch cache has synced.";

  public void write(MetricsWriter out) {
    Family byGroup = out.gauge("apiserver_resource_objects", HELP);
    Family byName = out.gauge("apiserver_storage_objects", HELP);
    for (ResourceType served : registry.catalog().types()) {
      if (registry.isStored(served)) {
        StoredResource stored = registry.resource(served);
        ResourceType type = stored.type();
        int count = stored.cache().hasSynced() ? stored.cache().size() : -1;
        byGroup.sample(count, "group", type.group(), "resource", type.plural());
        byName.sample(count, "resource", type.groupResource());
      }
    }
  }
}
