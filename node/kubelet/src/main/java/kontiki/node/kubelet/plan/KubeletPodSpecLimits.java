package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Lifecycle;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.client.Json;

/** Limits on the parts of a pod that consume kubelet memory and time, which all pods share. */
public final class KubeletPodSpecLimits {
  /** Includes init containers. Each container has up to three probes. */
  public static final int MAX_CONTAINERS = 100;

  /** Ephemeral containers beyond this limit are not started. */
  public static final int MAX_EPHEMERAL_CONTAINERS = 32;

  /** Admission compares a pod's host ports with those of all other pods. */
  public static final int MAX_HOST_PORTS = 1024;

  /**
   * Limits the metadata that the container runtime stores per pod. The runtime returns it when
   * listing all pods, and that response must fit in one gRPC message.
   */
  public static final int MAX_METADATA_BYTES = 32 << 10;

  /**
   * Longer annotations, such as kubectl's last applied configuration, are not passed to the
   * runtime.
   */
  private static final int MAX_PASSED_ANNOTATION_LENGTH = 4 << 10;

  /** Container runtimes read settings from annotations such as {@code io.katacontainers.config}. */
  private static final String RUNTIME_ANNOTATIONS = "io.";

  /** The overhead of a map or list entry. */
  private static final int ENTRY_BYTES = 8;

  private KubeletPodSpecLimits() {}

  /** Returns a message about the limit that the pod exceeds, or empty if there is none. */
  public static Optional<String> checkLimits(Pod pod) {
    List<Container> containers = PodSpecContainers.all(pod.getSpec());
    int hostPorts = PodSpecContainers.hostPorts(containers).size();
    return checkLimits(containers.size(), MAX_CONTAINERS, "containers")
        .or(() -> checkLimits(hostPorts, MAX_HOST_PORTS, "host ports"))
        .or(() ->
            checkLimits(
                metadataBytes(pod),
                MAX_METADATA_BYTES,
                "bytes of labels, annotations, preStop commands and termination message"
                    + " paths"));
  }

  private static Optional<String> checkLimits(long count, int limit, String what) {
    return count > limit
        ? Optional.of(
            "the pod has %d %s, and a node accepts at most %d".formatted(count, what, limit))
        : Optional.empty();
  }

  /** Returns the annotations to pass to the container runtime. */
  public static Map<String, String> runtimeAnnotations(Pod pod) {
    Map<String, String> passed = new LinkedHashMap<>(pod.getMetadata().getAnnotations());
    passed
        .entrySet()
        .removeIf(one ->
            one.getValue().length() > MAX_PASSED_ANNOTATION_LENGTH
                && !one.getKey().startsWith(RUNTIME_ANNOTATIONS));
    return passed;
  }

  /** Returns the size of the pod's own texts in the runtime, which stores hooks as JSON. */
  public static long metadataBytes(Pod pod) {
    List<String> texts = new ArrayList<>();
    for (Map<String, String> map :
        List.of(pod.getMetadata().getLabels(), runtimeAnnotations(pod))) {
      texts.addAll(map.keySet());
      texts.addAll(map.values());
    }
    for (Container container : PodSpecContainers.allWithEphemeral(pod.getSpec())) {
      Optional.ofNullable(container.getTerminationMessagePath()).ifPresent(texts::add);
      Optional.ofNullable(container.getLifecycle())
          .map(Lifecycle::getPreStop)
          .map(Json::text)
          .ifPresent(texts::add);
    }
    return texts.stream()
        .mapToLong(text -> ENTRY_BYTES + text.getBytes(StandardCharsets.UTF_8).length)
        .sum();
  }
}
