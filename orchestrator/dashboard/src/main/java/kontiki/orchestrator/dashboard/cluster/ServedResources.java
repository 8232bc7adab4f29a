package kontiki.orchestrator.dashboard.cluster;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.dashboard.server.Parameters;

/** The server's resources, read again from time to time so that new CRDs appear. Thread-safe. */
public final class ServedResources {
  private static final Duration LIFETIME = Duration.ofSeconds(15);

  private final CtlApiConnection api;
  private final ExpiringCache<String, ResourceDiscovery> cache;

  ServedResources(CtlApiConnection api, InstantSource clock) {
    this.api = api;
    this.cache = new ExpiringCache<>(clock, LIFETIME, 1);
  }

  /** Returns the name of a resource in URLs, such as {@code pods} or {@code deployments.apps}. */
  public static String id(Resource resource) {
    return resource.plural() + (resource.group().isEmpty() ? "" : "." + resource.group());
  }

  public ResourceDiscovery discovery() {
    return cache.get("", () -> ResourceDiscovery.of(api));
  }

  /** Returns the resource in its preferred version, or throws a NotFound ApiException. */
  public Resource resource(String id) {
    return find(id)
        .or(() -> {
          cache.clear();
          return find(id);
        })
        .orElseThrow(() -> new ApiException(404, "NotFound", "the server has no resource " + id));
  }

  public Optional<Resource> find(String id) {
    return discovery().listableResources().stream().filter(one -> id(one).equals(id)).findFirst();
  }

  /** Reads the parameters {@code resource}, {@code namespace} and {@code name}. */
  public Target target(Parameters parameters) {
    return new Target(
        resource(parameters.text("resource")),
        parameters.text("namespace"),
        parameters.text("name"));
  }

  /**
   * Links to an object, such as an owner.
   *
   * @param apiVersion empty to take the first resource of that kind
   * @param namespace ignored if the kind is cluster-scoped
   */
  public Ref ref(String apiVersion, String kind, String namespace, String name) {
    String group = apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    return discovery().listableResources().stream()
        .filter(
            one -> one.kind().equals(kind) && (apiVersion.isEmpty() || one.group().equals(group)))
        .findFirst()
        .map(one -> new Ref(id(one), kind, one.namespaced() ? namespace : "", name))
        .orElse(new Ref("", kind, namespace, name));
  }
}
