package kontiki.orchestrator.apiserver.http;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import kontiki.orchestrator.api.catalog.ResourceType;
import kontiki.orchestrator.api.selector.FieldSelector;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.apiserver.cache.CachedObject;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.ApiErrors;
import kontiki.orchestrator.apiserver.storage.DatastoreEndpointProbe;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code componentstatuses}. The scheduler and controller manager may run on other hosts, so
 * their health is derived from their leases. Each datastore endpoint is healthy if it responds
 * without an alarm, and this server can watch the datastore. Thread-safe.
 */
public final class ComponentStatusRoutes implements RequestDispatcher.PathRoute {
  private static final String PLURAL = "componentstatuses";

  private final ResourceRegistry registry;
  private final Supplier<@Nullable String> storeProblem;
  private final DatastoreEndpointProbe endpoints;
  private final ResponseWriter responses;
  private final InstantSource clock;

  public ComponentStatusRoutes(
      ResourceRegistry registry,
      Supplier<@Nullable String> storeProblem,
      DatastoreEndpointProbe endpoints,
      ResponseWriter responses,
      InstantSource clock) {
    this.registry = registry;
    this.storeProblem = storeProblem;
    this.endpoints = endpoints;
    this.responses = responses;
    this.clock = clock;
  }

  @Override
  public boolean serve(ApiRequest request) throws IOException {
    RequestInfo info = request.info();
    if (!info.resource().equals(PLURAL)
        || !(info.group() + info.namespace() + info.subresource()).isEmpty()) {
      return false;
    }
    ResourceType type = registry.catalog().byPlural("", info.version(), PLURAL);
    if (type == null || !type.allows(info.verb())) {
      return false;
    }
    request.warnings().add("v1 ComponentStatus is deprecated in v1.19+");
    Stream<JsonObject> all =
        Stream.concat(
            Stream.of(
                status("controller-manager", leaseProblem("kube-controller-manager")),
                status("scheduler", leaseProblem("kube-scheduler"))),
            datastoreStatuses());
    if (info.verb().equals("list")) {
      responses.sendGeneratedList(
          request, type, JsonArray.copyOf(all.filter(selectorFilter(request.query())).toList()));
    } else {
      JsonObject item =
          all.filter(each -> ObjectMetadataAccessor.name(each).equals(info.name()))
              .findFirst()
              .orElseThrow(() -> ApiErrors.notFound("", PLURAL, info.name()));
      responses.sendObject(request, 200, type, item);
    }
    return true;
  }

  /** An embedded server has no endpoints, but still has one entry. */
  private Stream<JsonObject> datastoreStatuses() {
    List<String> problems = endpoints.problems();
    return IntStream.range(0, Math.max(1, problems.size()))
        .mapToObj(i ->
            status(
                "etcd-" + i,
                problems.isEmpty() || problems.get(i).isEmpty()
                    ? storeProblem.get()
                    : problems.get(i)));
  }

  private static Predicate<JsonObject> selectorFilter(QueryParameters query) {
    boolean matchesNoLabels = query.labelSelector().matches(new JsonObject());
    FieldSelector fields = query.fieldSelector();
    return item ->
        matchesNoLabels
            && fields.matches(
                field -> field.equals("metadata.name") ? ObjectMetadataAccessor.name(item) : "");
  }

  private @Nullable String leaseProblem(String name) {
    StoredResource leases = registry.resource("leases.coordination.k8s.io");
    CachedObject lease = leases.cached("kube-system", name);
    JsonObject spec = lease == null ? new JsonObject() : lease.tree().ensureObject("spec");
    Instant renewed = Timestamps.parse(spec.string("renewTime", ""));
    if (renewed == null || spec.string("holderIdentity", "").isEmpty()) {
      return "the lease kube-system/"
          + name
          + " has no holder: the component is not running, or runs without --leader-elect";
    }
    return renewed.plusSeconds(spec.integer("leaseDurationSeconds", 0)).isBefore(clock.instant())
        ? "the lease kube-system/" + name + " was last renewed at " + Timestamps.seconds(renewed)
        : null;
  }

  private static JsonObject status(String name, @Nullable String problem) {
    JsonObject healthy =
        problem == null
            ? JsonObject.of("type", "Healthy", "status", "True", "message", "ok")
            : JsonObject.of("type", "Healthy", "status", "False", "message", problem);
    return JsonObject.of("kind", "ComponentStatus", "apiVersion", "v1")
        .put("metadata", JsonObject.of("name", name))
        .put("conditions", JsonArray.of(healthy));
  }
}
