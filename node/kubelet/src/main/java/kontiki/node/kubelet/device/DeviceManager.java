package kontiki.node.kubelet.device;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceHealth;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.node.deviceplugin.pb.Allocation;
import kontiki.node.deviceplugin.pb.ContainerAllocateResponse;
import kontiki.node.kubelet.csi.KubeletRootDir;
import kontiki.node.kubelet.device.DevicePluginRegistry.Plugin;
import kontiki.node.kubelet.dra.PodClaims;
import kontiki.node.kubelet.node.DeviceResources;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.task.KeyedLock;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates devices to containers just before they are created. A container keeps its devices
 * across restarts while they are healthy. Called by pod worker threads.
 */
public final class DeviceManager {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceManager.class);

  private final DevicePluginRegistry plugins;
  private final DeviceCheckpointStore checkpoints;
  private final KubeletRootDir rootDir;
  private final Supplier<Optional<Node>> node;

  /**
   * Serializes the allocations of each resource, including the calls to its plugin, as plugins
   * expect. A thread holds at most one, so a slow plugin delays only its own resource.
   */
  private final KeyedLock locks = new KeyedLock();

  private record Request(
      Pod pod, String container, String resource, int count, Map<Long, Long> byNumaNodes) {
    String uid() {
      return pod.getMetadata().getUid();
    }

    Allocation.Builder allocation() {
      return Allocation.newBuilder().setContainer(container).setResource(resource);
    }
  }

  /** Creates a manager that gets the latest known Node from the supplier. */
  public DeviceManager(
      DevicePluginRegistry plugins, PodPaths paths, Supplier<Optional<Node>> node) {
    this.plugins = plugins;
    this.checkpoints = new DeviceCheckpointStore(paths);
    this.rootDir = new KubeletRootDir(paths.rootDir());
    this.node = node;
  }

  /**
   * Allocates and prepares all devices in a container's limits.
   *
   * @param byNumaNodes for a resource, how many devices must come from each set of NUMA nodes
   * @throws IOException if the container must not start yet; the message is for the pod's owner
   */
  public ContainerDevices prepare(
      Pod pod, Container container, Function<String, Map<Long, Long>> byNumaNodes)
      throws IOException {
    ContainerAllocateResponse.Builder merged = ContainerAllocateResponse.newBuilder();
    Map<String, Quantity> limits = PodSpecDefaults.resources(container).getLimits();
    for (Map.Entry<String, Quantity> limit : limits.entrySet()) {
      String resource = limit.getKey();
      // The cast saturates, so a huge limit cannot turn into a small one.
      int count =
          PodResourceRequests.isExtended(resource)
              ? (int) limit.getValue().getNumericalAmount().doubleValue()
              : 0;
      try {
        if (count > 0 && !PodClaims.provides(pod, resource)) {
          merged.mergeFrom(
              prepare(
                  new Request(
                      pod, container.getName(), resource, count, byNumaNodes.apply(resource))));
        }
      } catch (IOException failure) {
        throw new IOException("cannot allocate " + resource + ": " + failure.getMessage(), failure);
      }
    }
    return new ContainerDevices(merged.build(), rootDir);
  }

  private ContainerAllocateResponse prepare(Request request) throws IOException {
    List<Allocation> ofPod =
        checkpoints.read(request.uid()).stream()
            .filter(one -> one.getResource().equals(request.resource()))
            .toList();
    Allocation allocation =
        ofPod.stream()
            .filter(one -> one.getContainer().equals(request.container()))
            .findFirst()
            .orElse(null);
    Plugin plugin = plugins.find(request.resource()).orElse(null);
    if (plugin == null) {
      requireNonDeviceResource(request, allocation);
      return ContainerAllocateResponse.getDefaultInstance();
    }
    if (allocation == null
        || allocation.getIdsCount() != request.count()
        || !plugin.healthy().containsAll(allocation.getIdsList())) {
      try (var _ = locks.lock(request.resource())) {
        allocation = allocate(request, ofPod);
      }
    }
    plugin.client().preStart(allocation.getIdsList());
    return allocation.getResponse();
  }

  /** Records the result, so that the container can restart while the API server is unreachable. */
  private void requireNonDeviceResource(Request request, @Nullable Allocation previous)
      throws IOException {
    if (previous == null
        && !plugins.hasRegistered(request.resource())
        && node.get()
            .filter(one -> !DeviceResources.names(one).contains(request.resource()))
            .isPresent()) {
      checkpoints.put(request.uid(), request.allocation().build());
    } else if (previous == null || previous.getIdsCount() > 0) {
      throw noPlugin();
    }
  }

  private static IOException noPlugin() {
    return new IOException(
        "no device plugin is registered for it on this node; check that the plugin is running");
  }

  private Allocation allocate(Request request, List<Allocation> ofPod) throws IOException {
    // The device list may have changed during the wait for the lock.
    Plugin plugin = plugins.find(request.resource()).orElseThrow(DeviceManager::noPlugin);
    Set<String> unused = new HashSet<>(plugin.healthy());
    unused.removeAll(checkpoints.idsOfOtherPods(request.uid(), request.resource()));
    if (!request.byNumaNodes().isEmpty()) {
      unused.removeIf(id -> !request.byNumaNodes().containsKey(plugin.numaNodes().get(id)));
    }
    DeviceCandidates candidates =
        DeviceCandidates.of(request.pod().getSpec(), request.container(), ofPod, unused);
    int count = request.count();
    if (candidates.available().size() < count) {
      throw new IOException(
          "not enough devices (requested: %d, free: %d, healthy: %d, capacity: %d)"
              .formatted(
                  count,
                  candidates.available().size(),
                  plugin.healthy().size(),
                  plugin.capacity()));
    }
    List<String> preferred =
        candidates.reusable().size() < count
            ? plugin.client().preferredIds(candidates.available(), candidates.reusable(), count)
            : List.of();
    List<String> ids =
        request.byNumaNodes().isEmpty()
            ? candidates.select(count, preferred)
            : aligned(request, plugin, candidates.select(Integer.MAX_VALUE, preferred));
    Allocation allocation =
        request.allocation().addAllIds(ids).setResponse(plugin.client().allocate(ids)).build();
    checkpoints.put(request.uid(), allocation);
    LOG.info(
        "pod={} container={} event=devices-allocated resource={} ids={}",
        Store.key(request.pod()),
        request.container(),
        request.resource(),
        ids);
    return allocation;
  }

  /** Returns the first devices that match what the topology manager reserved. */
  private static List<String> aligned(Request request, Plugin plugin, List<String> ordered)
      throws IOException {
    Map<Long, Long> remaining = new HashMap<>(request.byNumaNodes());
    List<String> ids = new ArrayList<>();
    for (String id : ordered) {
      if (remaining.merge(plugin.numaNodes().getOrDefault(id, 0L), -1L, Long::sum) >= 0) {
        ids.add(id);
      }
    }
    if (ids.size() < request.count()) {
      throw new IOException("not enough devices on the container's NUMA nodes");
    }
    return ids;
  }

  /** Frees the devices of a pod whose containers have stopped for good. Idempotent. */
  public void release(String uid) throws IOException {
    checkpoints.delete(uid);
  }

  /** Returns the IDs of a container's devices, by resource. */
  public Map<String, List<String>> idsOf(String uid, String container) throws IOException {
    Map<String, List<String>> ids = new TreeMap<>();
    for (Allocation one : checkpoints.read(uid)) {
      if (one.getContainer().equals(container) && one.getIdsCount() > 0) {
        ids.put(one.getResource(), one.getIdsList());
      }
    }
    return ids;
  }

  /** Returns the health of a container's devices (KEP-4680). */
  public List<ResourceStatus> health(String uid, String container) throws IOException {
    return idsOf(uid, container).entrySet().stream()
        .map(one ->
            new ResourceStatus(
                one.getKey(),
                one.getValue().stream().map(id -> deviceHealth(one.getKey(), id)).toList()))
        .toList();
  }

  private ResourceHealth deviceHealth(String resource, String id) {
    String health =
        plugins
            .find(resource)
            .filter(plugin -> plugin.capacity() > 0)
            .map(plugin -> plugin.healthy().contains(id) ? "Healthy" : "Unhealthy")
            .orElse("Unknown");
    return new ResourceHealth(health, null, id);
  }
}
