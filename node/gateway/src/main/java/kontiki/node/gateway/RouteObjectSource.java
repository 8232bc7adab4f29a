package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Optional;
import kontiki.node.gateway.objects.AuthSecrets;
import kontiki.orchestrator.client.ResourceRef;

/**
 * The objects that {@link RouteExplainer} and {@link IngressMigrationCheck} read. An empty result
 * means that they cannot be read, and an empty list that there are none.
 */
public interface RouteObjectSource {
  /** Lists the objects of a namespace, or for an empty string those of all readable namespaces. */
  <T extends HasMetadata> Optional<List<T>> list(
      ResourceRef resource, Class<T> type, String namespace);

  /** Gets one object by {@code namespace/name}. */
  <T extends HasMetadata> Optional<List<T>> get(Class<T> type, String key);

  /** Gets the Secret of an {@code auth-secret}. One that cannot be read is assumed to be valid. */
  default AuthSecrets.State authSecret(String key) {
    return new AuthSecrets.State.Loaded(
        get(Secret.class, key)
            .orElseGet(() -> List.of(new SecretBuilder().addToData("auth", "").build()))
            .stream()
            .findFirst());
  }
}
