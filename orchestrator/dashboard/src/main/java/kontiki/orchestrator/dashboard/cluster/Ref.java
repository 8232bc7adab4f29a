package kontiki.orchestrator.dashboard.cluster;

/**
 * A link to an object.
 *
 * @param resource see {@link ServedResources#id}; empty if the server does not serve the kind
 * @param namespace empty for a cluster-scoped object
 */
public record Ref(String resource, String kind, String namespace, String name) {}
