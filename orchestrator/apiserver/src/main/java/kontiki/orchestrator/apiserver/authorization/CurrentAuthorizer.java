package kontiki.orchestrator.apiserver.authorization;

import java.util.List;
import kontiki.orchestrator.apiserver.reload.InUse;

/** Delegates to an authorizer chain that can be replaced at any time. Thread-safe. */
public final class CurrentAuthorizer implements Authorizer, AutoCloseable {
  private final InUse<Deciders> deciders;

  /**
   * An authorizer chain.
   *
   * @param all the union of the authorizers, in evaluation order
   */
  public record Deciders(Authorizer all, List<ReviewAuthorizer> webhooks) implements InUse.Part {
    public static Deciders of(List<Authorizer> all) {
      return new Deciders(
          Authorizer.union(all),
          all.stream()
              .filter(ReviewAuthorizer.class::isInstance)
              .map(ReviewAuthorizer.class::cast)
              .toList());
    }

    /** Closes the webhook connections. */
    @Override
    public void close() {
      webhooks.forEach(ReviewAuthorizer::close);
    }
  }

  public CurrentAuthorizer(Deciders first) {
    this.deciders = new InUse<>(first);
  }

  /** Must not be called concurrently. */
  public void replace(Deciders next) {
    deciders.replace(next);
  }

  @Override
  public Decision decide(Attributes attributes) {
    return deciders.get().all().decide(attributes);
  }

  @Override
  public void close() {
    deciders.close();
  }
}
