package kontiki.orchestrator.client;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** Records events for objects, as shown by {@code kubectl describe}. Never blocks. */
public interface Events {
  /** Records an event of type Normal. */
  void normal(HasMetadata involvedObject, String reason, String message);

  /** Records an event of type Warning, for something that needs attention. */
  void warning(HasMetadata involvedObject, String reason, String message);
}
