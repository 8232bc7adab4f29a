package kontiki.bench.api;

import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;

/** The temporary namespace of a benchmark, which may take more than a tenant's default share. */
public final class BenchNamespace {
  private BenchNamespace() {}

  public static JsonObject named(String name) {
    JsonObject namespace = ResourceDiscovery.NAMESPACES.newObject(name);
    namespace
        .ensureObject("metadata")
        .put("annotations", JsonObject.of("kontiki.io/namespace-limits", "warn"));
    return namespace;
  }
}
