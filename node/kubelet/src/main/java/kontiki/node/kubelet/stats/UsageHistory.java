package kontiki.node.kubelet.stats;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.node.kubelet.runtime.RuntimeStateReader.PodIdentity;

/**
 * Keeps the last hour of CPU and memory usage of the node and its pods, in memory. A pod's history
 * is removed with the pod. Thread-safe.
 */
final class UsageHistory {
  /**
   * As many as a bridge has ports, so that it covers any maxPods. Beyond it, the pod that was
   * sampled longest ago is dropped.
   */
  static final int MAX_PODS = 1024;

  private final UsageRingBuffer node = new UsageRingBuffer();

  /** Ordered by the time of the last sample. */
  private final LinkedHashMap<PodIdentity, UsageRingBuffer> pods = new LinkedHashMap<>();

  synchronized void addNode(CpuMemoryUsage usage) {
    node.add(usage);
  }

  synchronized void addPod(Pod pod, CpuMemoryUsage usage) {
    PodIdentity identity = identity(pod);
    UsageRingBuffer samples =
        Objects.requireNonNullElseGet(pods.get(identity), UsageRingBuffer::new);
    samples.add(usage);
    pods.putLast(identity, samples);
    if (pods.size() > MAX_PODS) {
      pods.pollFirstEntry();
    }
  }

  /** Removes the history of all other pods. */
  synchronized void retainPods(List<Pod> current) {
    pods.keySet()
        .retainAll(current.stream().map(UsageHistory::identity).collect(Collectors.toSet()));
  }

  /** Returns the history of the node, and of the pods whose namespace matches. */
  synchronized Map<String, Object> toJson(Predicate<String> namespaces, Instant now) {
    List<Object> items = new ArrayList<>();
    pods.forEach((pod, samples) -> {
      if (namespaces.test(pod.namespace())) {
        Map<String, Object> item = samples.toJson(now);
        item.put(
            "podRef", Map.of("namespace", pod.namespace(), "name", pod.name(), "uid", pod.uid()));
        items.add(item);
      }
    });
    return Map.of("node", node.toJson(now), "pods", items);
  }

  private static PodIdentity identity(Pod pod) {
    ObjectMeta metadata = pod.getMetadata();
    return new PodIdentity(metadata.getUid(), metadata.getNamespace(), metadata.getName());
  }
}
