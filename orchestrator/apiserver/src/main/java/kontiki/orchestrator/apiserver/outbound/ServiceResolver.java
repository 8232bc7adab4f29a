package kontiki.orchestrator.apiserver.outbound;

import java.io.IOException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.StoredResource;

/**
 * Resolves a Service to its cluster IP, as Kubernetes does by default. The host therefore needs a
 * route to the service CIDR, but none to pods. Thread-safe.
 */
public final class ServiceResolver {
  private final StoredResource services;

  public ServiceResolver(StoredResource services) {
    this.services = services;
  }

  /** Returns the host, or throws IOException if the Service is missing or has no address. */
  public String host(String namespace, String name, long port) throws IOException {
    CachedObject cached = services.cached(namespace, name);
    if (cached == null) {
      throw new IOException("service \"" + name + "\" not found");
    }
    JsonObject spec = cached.tree().ensureObject("spec");
    if (spec.string("type", "").equals("ExternalName")) {
      return spec.string("externalName", "");
    }
    boolean hasPort =
        spec.objects("ports").stream()
            .anyMatch(servicePort -> servicePort.integer("port", 0) == port);
    if (!hasPort) {
      throw new IOException("no service port " + port + " found for service \"" + name + "\"");
    }
    String address = spec.string("clusterIP", "");
    if (address.isEmpty() || address.equals("None")) {
      throw new IOException("cannot route to service with ClusterIP \"" + address + "\"");
    }
    return address;
  }
}
