package kontiki.orchestrator.apiserver.monitoring;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import kontiki.base.files.FileProblems;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.apiserver.bootstrap.ApiServerEndpointReconciler;
import kontiki.orchestrator.apiserver.registry.DeleteOptions;
import kontiki.orchestrator.apiserver.registry.ObjectMetadataAccessor;
import kontiki.orchestrator.apiserver.registry.ObjectPruningAndDefaulting;
import kontiki.orchestrator.apiserver.registry.ResourceCall;
import kontiki.orchestrator.apiserver.registry.ResourceRegistry;
import kontiki.orchestrator.apiserver.registry.StoredResource;
import kontiki.orchestrator.apiserver.status.StatusException;
import kontiki.orchestrator.apiserver.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this control plane's targets on its Lease, and maintains the Services that the
 * ServiceMonitors of kube-prometheus select. A Service exists only while one of its components
 * listens on an address that pods can reach. Several API servers may run this at once.
 */
final class MetricsTargetPublisher {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsTargetPublisher.class);
  private static final String MANAGED_BY = "app.kubernetes.io/managed-by";
  private static final String MANAGER = "kontiki-apiserver";
  private static final String PORT_NAME = "https-metrics";

  private final ResourceRegistry registry;
  private final MetricsTargetDirectory directory;

  private record Endpoint(String address, long port) {}

  MetricsTargetPublisher(ResourceRegistry registry, MetricsTargetDirectory directory) {
    this.registry = registry;
    this.directory = directory;
  }

  /** Logs a failure instead of throwing it: the API server must become ready regardless. */
  void maintain(List<String> fileProblems) {
    try {
      annotateLease(ControlPlaneTargets.ANNOTATION, directory.local().toAnnotation());
      annotateLease(FileProblems.PREFIX + "apiserver", FileProblems.value(fileProblems));
      List<ControlPlaneTargets> planes = directory.controlPlanes();
      for (MetricsJob job : List.of(MetricsJob.CONTROLLER_MANAGER, MetricsJob.SCHEDULER)) {
        maintainService(job, endpoints(job, planes));
      }
    } catch (StorageException | StatusException e) {
      LOG.warn("failed to publish the metrics targets cause={}", e.getMessage());
    }
  }

  /** A null value removes the annotation. */
  private void annotateLease(String key, @Nullable String desired) {
    String name = ApiServerEndpointReconciler.leaseName(directory.local().address());
    StoredResource leases = registry.resource(MetricsTargetDirectory.LEASES);
    JsonObject cached = leases.cachedTree(MetricsTargetDirectory.NAMESPACE, name);
    if (cached == null
        || !Objects.equals(cached.stringAt("metadata", "annotations", key), desired)) {
      registry
          .writer()
          .guaranteedUpdate(
              call(leases, name),
              lease -> {
                ObjectMetadataAccessor.of(lease)
                    .ensureObject("annotations")
                    .putOrRemove(key, desired);
                return lease;
              });
    }
  }

  private static List<Endpoint> endpoints(MetricsJob job, List<ControlPlaneTargets> planes) {
    return planes.stream()
        .filter(plane -> !InetAddress.ofLiteral(plane.address()).isLoopbackAddress())
        .flatMap(plane ->
            plane.targets().stream()
                .filter(target -> target.job() == job && target.hasService())
                .map(target -> new Endpoint(plane.address(), target.port())))
        .sorted(Comparator.comparing(Endpoint::address))
        .toList();
  }

  private void maintainService(MetricsJob job, List<Endpoint> endpoints) {
    StoredResource services = registry.resource("services");
    JsonObject service = services.cachedTree(MetricsTargetDirectory.NAMESPACE, job.label());
    if (service != null && !isManaged(service)) {
      return;
    }
    if (endpoints.isEmpty()) {
      delete(registry.resource("endpoints"), job);
      delete(services, job);
      return;
    }
    if (service == null) {
      JsonArray ports = JsonArray.of(port(endpoints.getFirst()));
      JsonObject spec = JsonObject.of("clusterIP", "None", "ports", ports);
      registry.createIfAbsent(call(services, job.label()), newObject(job).put("spec", spec));
    }
    writeEndpoints(job, endpoints);
  }

  /** The EndpointSlice mirroring controller copies the Endpoints into EndpointSlices. */
  private void writeEndpoints(MetricsJob job, List<Endpoint> endpoints) {
    JsonArray subsets = new JsonArray();
    for (Endpoint endpoint : endpoints) {
      JsonArray addresses = JsonArray.of(JsonObject.of("ip", endpoint.address()));
      subsets.append(JsonObject.of("addresses", addresses, "ports", JsonArray.of(port(endpoint))));
    }
    StoredResource resource = registry.resource("endpoints");
    ResourceCall call = call(resource, job.label());
    JsonObject cached = resource.cachedTree(MetricsTargetDirectory.NAMESPACE, job.label());
    if (cached == null) {
      registry.createIfAbsent(call, newObject(job).put("subsets", subsets));
    } else if (isManaged(cached) && !subsets.equals(cached.list("subsets"))) {
      registry
          .writer()
          .guaranteedUpdate(
              call,
              old ->
                  ObjectPruningAndDefaulting.normalizeInput(
                      call, old.put("subsets", JsonObject.deepCopyOf(subsets)), List.of()));
    }
  }

  private void delete(StoredResource resource, MetricsJob job) {
    JsonObject cached = resource.cachedTree(MetricsTargetDirectory.NAMESPACE, job.label());
    if (cached != null && isManaged(cached)) {
      registry.deleter().deleteIfPresent(call(resource, job.label()), DeleteOptions.DEFAULT);
    }
  }

  private static boolean isManaged(JsonObject object) {
    return MANAGER.equals(object.stringAt("metadata", "labels", MANAGED_BY));
  }

  private static JsonObject newObject(MetricsJob job) {
    JsonObject labels = JsonObject.of("app.kubernetes.io/name", job.label(), MANAGED_BY, MANAGER);
    return JsonObject.of("metadata", JsonObject.of("name", job.label(), "labels", labels));
  }

  private static JsonObject port(Endpoint endpoint) {
    return JsonObject.of("name", PORT_NAME, "port", endpoint.port(), "protocol", "TCP");
  }

  private static ResourceCall call(StoredResource resource, String name) {
    return ResourceCall.internal(resource, MetricsTargetDirectory.NAMESPACE, name);
  }
}
