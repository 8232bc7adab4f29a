package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.Pod;
import org.jspecify.annotations.Nullable;

/** Records events about pods. Never blocks. */
public interface PodEventSink {
  /** The event type. */
  enum Kind {
    NORMAL,
    WARNING
  }

  /** Records an event about a container, or about the whole pod if the container is null. */
  void event(Pod pod, @Nullable String container, Kind kind, String reason, String message);

  default void normal(Pod pod, @Nullable String container, String reason, String message) {
    event(pod, container, Kind.NORMAL, reason, message);
  }

  default void warning(Pod pod, @Nullable String container, String reason, String message) {
    event(pod, container, Kind.WARNING, reason, message);
  }
}
