package kontiki.node.gateway.objects;

import io.fabric8.kubernetes.api.model.Secret;
import java.util.Optional;

/** Looks up the Secrets that Ingresses reference for basic authentication. */
public interface AuthSecrets {
  /** The loading state of a Secret. */
  sealed interface State {
    /** The Secret has not been fetched yet. */
    record Loading() implements State {}

    /** The Secret was fetched; empty if it does not exist. */
    record Loaded(Optional<Secret> secret) implements State {}
  }

  /**
   * @param key {@code namespace/name}
   */
  State get(String key);
}
