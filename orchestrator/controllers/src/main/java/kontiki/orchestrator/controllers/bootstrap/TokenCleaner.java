package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.controllers.ApiCalls;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/** Deletes expired bootstrap tokens. Level-triggered by Secret key. */
public final class TokenCleaner extends Controller {
  private final Resource<Secret> secrets = client.resource(Secret.class);
  private final Store<Secret> store = cluster.bootstrapTokens.store();

  public TokenCleaner(ControllerContext context) {
    super("token-cleaner", context);
    addLoop(cluster.bootstrapTokens, this::reconcile);
    enqueueChanges(cluster.bootstrapTokens);
  }

  private @Nullable Duration reconcile(String key) {
    Secret secret =
        store
            .get(key)
            .filter(one -> BootstrapToken.NAMESPACE.equals(one.getMetadata().getNamespace()))
            .orElse(null);
    Optional<Instant> expiration =
        secret == null ? Optional.empty() : BootstrapToken.expirationOf(secret);
    if (secret == null || expiration.isEmpty()) {
      return null;
    }
    Duration remaining = Duration.between(clock.instant(), expiration.get());
    if (remaining.isPositive()) {
      return remaining;
    }
    ApiCalls.delete(secrets, secret);
    return null;
  }
}
