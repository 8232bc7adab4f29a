package kontiki.orchestrator.dashboard.overview;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import kontiki.orchestrator.api.quota.PodAmounts;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery.Resource;
import kontiki.orchestrator.cli.timeline.UsagePoint;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.ExpiringCache;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.server.Parameters;
import org.jspecify.annotations.Nullable;

/** The route {@code usage}: the CPU and memory of a node, a pod or a workload. Thread-safe. */
public final class UsageRoute {
  private static final Duration LIFETIME = Duration.ofSeconds(10);
  private static final int MAX_CACHED = 32;

  public record Usage(
      List<UsagePoint> points,
      @Nullable Double cpuLimit,
      @Nullable Double memoryLimit,
      List<String> failedNodes) {}

  private final ClusterAccess cluster;
  private final ExpiringCache<Target, Usage> cache;

  public UsageRoute(ClusterAccess cluster) {
    this.cluster = cluster;
    this.cache = new ExpiringCache<>(cluster.clock(), LIFETIME, MAX_CACHED);
  }

  public Usage get(Parameters parameters) {
    Target target = cluster.resources().target(parameters);
    return cache.get(target, () -> read(target));
  }

  private Usage read(Target target) {
    boolean isNode = target.is("nodes");
    Resource metrics =
        cluster
            .resources()
            .find((isNode ? "nodes" : "pods") + ".metrics.k8s.io")
            .orElseThrow(() ->
                new ApiException(
                    501,
                    "Unsupported",
                    "the Metrics API is not available: install metrics-server in this cluster"));
    var object = new CtlFetchedObject(target.resource(), cluster.api().get(target.path()));
    boolean single = isNode || target.is("pods");
    String path =
        single
            ? metrics.path(target.namespace(), target.name()) + "?history=true"
            : metrics.path(target.namespace())
                + "?history=true&labelSelector="
                + ApiRequest.escape(object.selector());
    // metrics-server ignores the parameter, and responds with NotFound until a pod has been
    // measured.
    JsonObject response = cluster.api().find(path).orElseGet(JsonObject::new);
    List<JsonObject> items =
        response.has("timestamp") ? List.of(response) : response.objects("items");
    List<UsagePoint> points =
        "UsageHistory".equals(response.string("kind")) ? UsagePoint.sum(items) : current(items);
    List<String> failedNodes = response.strings("failedNodes");
    if (isNode) {
      ResourceAmount allocatable = ResourceAmount.allocatable(object.json());
      return new Usage(points, allocatable.cpu(), allocatable.memory(), failedNodes);
    }
    JsonObject spec = single ? object.object("spec") : object.object("spec", "template", "spec");
    int pods = single ? 1 : items.size();
    return new Usage(points, limit(spec, "cpu", pods), limit(spec, "memory", pods), failedNodes);
  }

  /** A pod has no limit if one of its containers has none. */
  static @Nullable Double limit(JsonObject spec, String resource, int pods) {
    boolean limited =
        PodAmounts.of(spec, "limits").has(resource)
            || spec.objects("containers").stream()
                .allMatch(container -> PodAmounts.of(container, "limits").has(resource));
    Quantity limit = PodAmounts.limits(spec).get(resource);
    return limit == null || !limited || pods == 0 ? null : limit.value().doubleValue() * pods;
  }

  static List<UsagePoint> current(List<JsonObject> items) {
    ResourceAmount sum =
        items.stream().map(ResourceAmount::used).reduce(ResourceAmount.ZERO, ResourceAmount::plus);
    return items.stream()
        .map(item -> Instant.parse(item.string("timestamp", "")))
        .max(Comparator.naturalOrder())
        .map(time -> new UsagePoint(time, sum.cpu(), sum.memory()))
        .stream()
        .toList();
  }
}
