package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import kontiki.node.kubelet.plan.PodSpecContainers;
import kontiki.orchestrator.client.EventRecorder;
import org.jspecify.annotations.Nullable;

/** Records pod events in the API server. */
public final class PodEventRecorder implements PodEventSink {
  private final EventRecorder recorder;

  public PodEventRecorder(EventRecorder recorder) {
    this.recorder = recorder;
  }

  @Override
  public void event(Pod pod, @Nullable String container, Kind kind, String reason, String message) {
    recorder.record(
        EventRecorder.reference(pod, container == null ? null : fieldPath(pod, container)),
        switch (kind) {
          case NORMAL -> "Normal";
          case WARNING -> "Warning";
        },
        reason,
        message);
  }

  /** Returns the container's field path, as {@code kubectl describe} shows it. */
  private static String fieldPath(Pod pod, String container) {
    PodSpec spec = pod.getSpec();
    String list = "containers";
    if (has(spec.getInitContainers(), container)) {
      list = "initContainers";
    } else if (has(PodSpecContainers.ephemeral(spec), container)) {
      list = "ephemeralContainers";
    }
    return "spec." + list + "{" + container + "}";
  }

  private static boolean has(List<Container> containers, String name) {
    return containers.stream().anyMatch(candidate -> candidate.getName().equals(name));
  }
}
