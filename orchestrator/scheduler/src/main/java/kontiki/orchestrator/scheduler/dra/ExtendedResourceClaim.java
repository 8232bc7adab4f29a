package kontiki.orchestrator.scheduler.dra;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerExtendedResourceRequest;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import kontiki.orchestrator.client.Owners;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.objects.device.ResourceClaims;

/**
 * The claim that the scheduler creates for a pod's extended resources, and which container gets
 * what.
 */
record ExtendedResourceClaim(ResourceClaim claim, List<ContainerExtendedResourceRequest> mappings) {
  private static final String ANNOTATION = "resource.kubernetes.io/extended-resource-claim";
  private static final String IMPLICIT_PREFIX = "deviceclass.resource.kubernetes.io/";

  /**
   * Returns the class that provides a resource. Of several, the newest wins, then the first by
   * name.
   */
  static Optional<DeviceClass> classOf(String resource, Store<DeviceClass> classes) {
    if (resource.startsWith(IMPLICIT_PREFIX)) {
      return classes.get(resource.substring(IMPLICIT_PREFIX.length()));
    }
    return classes.list().stream()
        .filter(each -> resource.equals(each.getSpec().getExtendedResourceName()))
        .min(
            Comparator.comparing((DeviceClass each) -> each.getMetadata().getCreationTimestamp())
                .reversed()
                .thenComparing(each -> Store.key(each)));
  }

  static boolean isFor(Pod pod, ResourceClaim claim) {
    return "true".equals(claim.getMetadata().getAnnotations().get(ANNOTATION))
        && Owners.isControlledBy(claim, pod);
  }

  /**
   * Builds the claim. The same input gives the same name, so that a later attempt finds the claim
   * again.
   *
   * @param classes the name of the DeviceClass for each resource
   */
  static ExtendedResourceClaim of(Pod pod, SortedMap<String, String> classes) {
    List<DeviceRequest> requests = new ArrayList<>();
    List<ContainerExtendedResourceRequest> mappings = new ArrayList<>();
    classes.forEach((resource, deviceClass) ->
        countDevices(pod.getSpec(), resource, mappings)
            .forEach((name, count) ->
                requests.add(
                    new DeviceRequestBuilder()
                        .withName(name)
                        .withNewExactly()
                        .withDeviceClassName(deviceClass)
                        .withAllocationMode("ExactCount")
                        .withCount(count)
                        .endExactly()
                        .build())));
    requests.sort(Comparator.comparing(DeviceRequest::getName));
    ObjectMeta meta = pod.getMetadata();
    String name =
        "%.55s%08x"
            .formatted(
                meta.getName() + "-extended-resources-", (meta.getUid() + classes).hashCode());
    OwnerReference owner = Owners.controller(pod);
    owner.setBlockOwnerDeletion(null);
    return new ExtendedResourceClaim(
        new ResourceClaimBuilder()
            .withNewMetadata()
            .withName(name)
            .withNamespace(meta.getNamespace())
            .addToAnnotations(ANNOTATION, "true")
            .withOwnerReferences(owner)
            .withFinalizers(ResourceClaims.FINALIZER)
            .endMetadata()
            .withNewSpec()
            .withNewDevices()
            .withRequests(requests)
            .endDevices()
            .endSpec()
            .build(),
        mappings);
  }

  /**
   * Returns the number of devices by request name, and adds the mappings. An init container reuses
   * the devices of the containers that start after it. For the rest, all init containers share one
   * request.
   */
  private static Map<String, Long> countDevices(
      PodSpec spec, String resource, List<ContainerExtendedResourceRequest> mappings) {
    record Need(int index, String container, String request, long count) {}
    List<Container> containers =
        Stream.concat(spec.getInitContainers().stream(), spec.getContainers().stream()).toList();
    List<Need> init = new ArrayList<>();
    List<Need> running = new ArrayList<>();
    for (int i = 0; i < containers.size(); i++) {
      Container container = containers.get(i);
      Map<String, Quantity> requests =
          container.getResources() == null ? Map.of() : container.getResources().getRequests();
      long count =
          requests.containsKey(resource)
              ? DeviceCapacities.parse(requests.get(resource)).units()
              : 0;
      if (count > 0) {
        String request =
            "container-" + i + "-request-" + new TreeMap<>(requests).headMap(resource).size();
        boolean isInit =
            i < spec.getInitContainers().size() && !"Always".equals(container.getRestartPolicy());
        (isInit ? init : running).add(new Need(i, container.getName(), request, count));
      }
    }
    Map<String, Long> counts = new HashMap<>();
    BiConsumer<Need, Need> map =
        (user, source) -> {
          counts.put(source.request(), source.count());
          mappings.add(
              new ContainerExtendedResourceRequest(user.container(), source.request(), resource));
        };
    running.forEach(need -> map.accept(need, need));
    List<Need> remainders = new ArrayList<>();
    for (Need need : init) {
      long missing = need.count();
      for (Need later : running) {
        if (missing > 0 && later.index() > need.index()) {
          map.accept(need, later);
          missing -= later.count();
        }
      }
      if (missing > 0) {
        remainders.add(new Need(need.index(), need.container(), need.request(), missing));
      }
    }
    remainders.stream()
        .max(Comparator.comparingLong(Need::count))
        .ifPresent(largest -> remainders.forEach(need -> map.accept(need, largest)));
    return counts;
  }
}
