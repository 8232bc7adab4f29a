package kontiki.orchestrator.controllers.bootstrap;

import io.fabric8.kubernetes.api.model.Secret;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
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
public final class TokenCleaner implements Controller {
  private final Resource<Secret> secrets;
  private final Store<Secret> store;
  private final InstantSource clock;
  private final WorkLoop<String> loop;

  public TokenCleaner(ControllerContext context) {
    this.secrets = context.client().resource(Secret.class).inNamespace(BootstrapToken.NAMESPACE);
    this.store = context.cluster().bootstrapTokens.store();
    this.clock = context.clock();
    WorkQueue<String> queue = new WorkQueue<>(context.clock());
    this.loop = new WorkLoop<>(name(), queue, this::reconcile);
    context
        .cluster()
        .bootstrapTokens
        .handler(ResourceHandler.each(secret -> queue.add(Store.key(secret))));
  }

  @Override
  public String name() {
    return "token-cleaner";
  }

  @Override
  public List<WorkLoop<?>> loops() {
    return List.of(loop);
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
