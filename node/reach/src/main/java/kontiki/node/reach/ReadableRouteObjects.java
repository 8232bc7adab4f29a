package kontiki.node.reach;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.node.gateway.RouteObjectSource;
import kontiki.node.proxy.reach.ClusterReader;
import kontiki.node.proxy.reach.Stage;
import kontiki.node.proxy.reach.Trace;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ResourceRef;
import kontiki.orchestrator.client.Store;

/**
 * Reads the gateway's objects, falls back to the caller's namespace, and records what it could not
 * read. Not thread-safe.
 */
final class ReadableRouteObjects implements RouteObjectSource {
  private final ClusterReader reader;
  private final String ownNamespace;
  private final Set<String> failures = new LinkedHashSet<>();

  ReadableRouteObjects(ClusterReader reader, String ownNamespace) {
    this.reader = reader;
    this.ownNamespace = ownNamespace;
  }

  @Override
  public <T extends HasMetadata> Optional<List<T>> list(
      ResourceRef resource, Class<T> type, String namespace) {
    return read(() -> reader.list(resource, type, namespace))
        .or(() ->
            namespace.isEmpty() && resource.namespaced()
                ? list(resource, type, ownNamespace)
                : Optional.empty());
  }

  @Override
  public <T extends HasMetadata> Optional<List<T>> get(Class<T> type, String key) {
    return read(
        () -> reader.find(type, Store.namespaceOf(key), Store.nameOf(key)).stream().toList());
  }

  private <T> Optional<T> read(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (ClusterReader.UnreadableException | ApiException e) {
      // The translators would report an exception as a fault of the route.
      failures.add(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /** Returns an unknown step for the failures since the last call, or no step. */
  Trace takeFailures() {
    Trace trace =
        failures.isEmpty()
            ? Trace.EMPTY
            : Trace.unknown(
                Stage.ROUTE,
                "Objects that could not be read may change the result: %s%s."
                    .formatted(
                        failures.iterator().next(),
                        failures.size() == 1 ? "" : ", and " + (failures.size() - 1) + " more"),
                "");
    failures.clear();
    return trace;
  }
}
