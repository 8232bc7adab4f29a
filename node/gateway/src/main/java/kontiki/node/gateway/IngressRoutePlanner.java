package kontiki.node.gateway;

import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.node.gateway.objects.BackendResolver;
import kontiki.node.gateway.objects.IngressClasses;
import kontiki.node.gateway.objects.IngressPlan;
import kontiki.node.gateway.objects.ObjectProblem;
import kontiki.node.gateway.route.HostnameNamespaceOwners;
import kontiki.node.gateway.route.RouteEntry;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.Events;
import kontiki.orchestrator.client.ResourceHandler;

/** Builds the routes of Ingresses, watches the Secrets they need, and reports their problems. */
final class IngressRoutePlanner implements AutoCloseable {
  /** No handler is called when a Secret turns out not to exist, so its informer is polled. */
  private static final Duration LOADING_POLL_INTERVAL = Duration.ofMillis(500);

  private final SecretWatcher secrets;
  private final IngressEventReporter events;
  private final Consumer<Duration> requeueAfter;

  /** {@code requeueAfter} schedules another {@link #plan}, and may be called from any thread. */
  IngressRoutePlanner(
      ApiClient api, Events events, InstantSource clock, Consumer<Duration> requeueAfter) {
    this.secrets =
        new SecretWatcher(
            api,
            clock,
            informer ->
                informer.handler(ResourceHandler.each(_ -> requeueAfter.accept(Duration.ZERO))));
    this.events = new IngressEventReporter(events, clock);
    this.requeueAfter = requeueAfter;
  }

  /**
   * Builds the routes. Must not be called concurrently.
   *
   * @param known further problems to report
   */
  List<RouteEntry> plan(
      List<Ingress> all,
      IngressClasses classes,
      HostnameNamespaceOwners owners,
      BackendResolver backends,
      List<ObjectProblem> known) {
    IngressPlan plan =
        IngressPlan.of(all, new IngressPlan.Context(classes, owners, backends, secrets));
    Duration nextEvent =
        events.report(Stream.concat(plan.allProblems(all).stream(), known.stream()).toList());
    requeueAfter.accept(secrets.endRound() ? LOADING_POLL_INTERVAL : nextEvent);
    return plan.routes();
  }

  @Override
  public void close() {
    secrets.close();
  }
}
