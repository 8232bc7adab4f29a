package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.apiserver.reload.ReloadableReference;

/** Delegates to an authorizer chain that can be replaced at any time. Thread-safe. */
public final class ReloadableAuthorizer implements Authorizer, AutoCloseable {
  private final ReloadableReference<Chain> chain;

  /**
   * An authorizer chain.
   *
   * @param all the union of the authorizers, in evaluation order
   */
  public record Chain(Authorizer all, List<WebhookAuthorizer> webhooks)
      implements ReloadableReference.Resource {
    public static Chain of(List<Authorizer> all) {
      return new Chain(
          Authorizer.union(all),
          all.stream()
              .filter(WebhookAuthorizer.class::isInstance)
              .map(WebhookAuthorizer.class::cast)
              .toList());
    }

    /** Closes the webhook connections. */
    @Override
    public void close() {
      webhooks.forEach(WebhookAuthorizer::close);
    }
  }

  public ReloadableAuthorizer(Chain initial) {
    this.chain = new ReloadableReference<>(initial);
  }

  /** Must not be called concurrently. */
  public void replace(Chain next) {
    chain.replace(next);
  }

  @Override
  public AuthorizationDecision decide(AuthorizationAttributes attributes) {
    return chain.get().all().decide(attributes);
  }

  @Override
  public void close() {
    chain.close();
  }
}
