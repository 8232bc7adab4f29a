package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import kontiki.node.gateway.objects.Backends;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.route.HostOwners;
import kontiki.node.gateway.route.Route;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;

/**
 * Builds the routes of Ingresses, watches the Secrets that they need, and reports their problems.
 */
final class IngressRoutes implements AutoCloseable {
  /** No handler is called when a Secret turns out not to exist, so its informer is polled. */
  private static final Duration WHILE_LOADING = Duration.ofMillis(500);

  private final AuthSecretWatcher secrets;
  private final IngressEvents events;
  private final Consumer<Duration> planAgainAfter;

  /**
   * @param planAgainAfter schedules another call of {@link #plan}; may be called from any thread
   */
  IngressRoutes(
      ApiClient api, Events events, InstantSource clock, Consumer<Duration> planAgainAfter) {
    this.secrets = new AuthSecretWatcher(api, clock, () -> planAgainAfter.accept(Duration.ZERO));
    this.events = new IngressEvents(events, clock);
    this.planAgainAfter = planAgainAfter;
  }

  /** Builds the routes. Must not be called concurrently. */
  List<Route> plan(
      List<Ingress> all, IngressClasses classes, HostOwners owners, Backends backends) {
    IngressPlan plan =
        IngressPlan.of(all, new IngressPlan.Context(classes, owners, backends, secrets));
    Duration nextEvent = events.report(all, plan.problems());
    planAgainAfter.accept(secrets.endRound() ? WHILE_LOADING : nextEvent);
    return plan.routes();
  }

  @Override
  public void close() {
    secrets.close();
  }
}
