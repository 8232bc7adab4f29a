package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The inputs for generating a pod's status.
 *
 * @param pod the pod with its last known status
 * @param waiting why each container that should be running is not, by name
 * @param backingOff the containers in crash loop backoff, by name, with their delays
 * @param terminationMessages termination messages by container ID
 * @param stopping whether the pod is terminating, so that nothing restarts
 * @param failure why the kubelet terminated the pod, or null if it did not
 */
public record PodStatusInputs(
    Pod pod,
    PodRuntimeState runs,
    ProbeResults probeResults,
    Map<String, StatusReason> waiting,
    Map<String, Duration> backingOff,
    Map<String, String> terminationMessages,
    boolean stopping,
    @Nullable StatusReason failure,
    NodeFacts node,
    Instant now) {
  /**
   * What a pod's status says about its node.
   *
   * @param hostIps the node's addresses, one per IP family
   * @param recursiveReadOnly whether the container runtime supports recursive read-only mounts
   */
  public record NodeFacts(List<String> hostIps, BooleanSupplier recursiveReadOnly) {}

  /**
   * A CamelCase reason and a human-readable message.
   *
   * @param causedByPod whether the pod exceeded its own limits, so that terminating it is not a
   *     disruption
   */
  public record StatusReason(String reason, String message, boolean causedByPod) {
    /** Messages quote the pod's spec and output, and very long ones could not be stored. */
    private static final int MAX_MESSAGE_LENGTH = 4096;

    public StatusReason {
      message = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }

    public StatusReason(String reason, String message) {
      this(reason, message, false);
    }
  }
}
