package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.ResourceStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kontiki.node.kubelet.device.DeviceManager;
import kontiki.node.kubelet.dra.DraManager;
import kontiki.node.kubelet.dra.PodClaims;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.node.kubelet.plan.PodSpecDefaults;
import kontiki.node.kubelet.topology.TopologyManager;
import kontiki.node.kubelet.userns.UserNamespaceAllocator;
import kontiki.orchestrator.client.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What gives pods their own parts of the node. Thread-safe. */
public record PodAllocators(
    DeviceManager devices,
    DraManager claims,
    UserNamespaceAllocator users,
    TopologyManager topology) {
  private static final Logger LOG = LoggerFactory.getLogger(PodAllocators.class);

  static boolean usesDevices(Pod pod) {
    return PodClaims.hasAny(pod)
        || PodSpecContainers.all(pod.getSpec()).stream()
            .map(PodSpecDefaults::resources)
            .flatMap(resources -> resources.getLimits().keySet().stream())
            .anyMatch(PodResourceRequests::isExtended);
  }

  /** Frees everything of a pod whose containers have stopped for good. Idempotent. */
  void release(String uid) throws IOException {
    devices.release(uid);
    users.release(uid);
    topology.release(uid);
    // Last, because a driver may be down.
    claims.release(uid);
  }

  /** Adds the health of devices to a new status. Released devices keep their last health. */
  void addHealth(Pod pod, PodStatus status) {
    if (!usesDevices(pod)) {
      return;
    }
    Map<String, List<ResourceStatus>> last = new HashMap<>();
    if (pod.getStatus() != null) {
      pod.getStatus()
          .getContainerStatuses()
          .forEach(one -> last.put(one.getName(), one.getAllocatedResourcesStatus()));
    }
    try {
      for (ContainerStatus one : status.getContainerStatuses()) {
        List<ResourceStatus> health =
            new ArrayList<>(devices.health(pod.getMetadata().getUid(), one.getName()));
        health.addAll(
            claims.health(
                pod,
                Objects.requireNonNull(PodSpecContainers.named(pod.getSpec(), one.getName()))));
        one.setAllocatedResourcesStatus(
            health.isEmpty() ? last.getOrDefault(one.getName(), health) : health);
      }
    } catch (IOException unreadable) {
      LOG.warn(
          "pod={} event=device-health-unknown error={}", Store.key(pod), unreadable.getMessage());
    }
  }
}
