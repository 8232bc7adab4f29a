package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.client.ResourceHandler;
import kontiki.orchestrator.client.Store;
import kontiki.orchestrator.client.WorkLoop;
import kontiki.orchestrator.client.WorkQueue;
import kontiki.orchestrator.controllers.Controller;
import kontiki.orchestrator.controllers.ControllerContext;
import org.jspecify.annotations.Nullable;

/** Deletes expired bootstrap tokens. Level-triggered by Secret key. */
public final class TokenCleaner extends Controller {
  private final Resource<Secret> secrets;
  private final Store<Secret> store;

  public TokenCleaner(ControllerContext context) {
    super("token-cleaner", context);
    this.secrets = context.client().resource(Secret.class).inNamespace(BootstrapToken.NAMESPACE);
    this.store = context.cluster().bootstrapTokens.store();
    WorkQueue<String> queue = new WorkQueue<>(clock);
    addLoop(new WorkLoop<>(name(), queue, this::reconcile));
    context
        .cluster()
        .bootstrapTokens
        .handler(ResourceHandler.each(secret -> queue.add(Store.key(secret))));
  }

  private @Nullable Duration reconcile(String key) {
    Secret secret = store.get(key).orElse(null);
    Optional<Instant> expiration =
        secret == null
            ? Optional.empty()
            : BootstrapToken.of(secret).flatMap(BootstrapToken::expiration);
    if (secret == null || expiration.isEmpty()) {
      return null;
    }
    Duration remaining = Duration.between(clock.instant(), expiration.get());
    if (remaining.isPositive()) {
      return remaining;
    }
    secrets.deleteIfPresent(
        secret.getMetadata().getName(), DeleteOptions.ofUid(secret.getMetadata().getUid()));
    return null;
  }
}
