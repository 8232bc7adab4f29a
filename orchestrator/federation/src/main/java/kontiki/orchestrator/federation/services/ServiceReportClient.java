package kontiki.orchestrator.federation.services;

import static kontiki.orchestrator.federation.api.FederationNames.NAMESPACE;
import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.federation.agent.AgentConfig;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ServiceReport;
import kontiki.orchestrator.federation.api.StatusCondition;
import org.jspecify.annotations.Nullable;

/**
 * Sends this cluster's ServiceReport to the hub and reads all reports. Requests run in the
 * background, so that an unresponsive hub does not hold up local changes. One thread at a time
 * calls {@link #exchange}; any thread may close it.
 */
final class ServiceReportClient implements AutoCloseable {
  private static final Duration MAX_WAIT = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int INTERVALS_PER_LEASE = 8;

  /** The Ready condition of this cluster's valid exports, and the reports that it may import. */
  record Result(StatusCondition ready, List<ServiceReport> reports) {}

  private final AgentConfig config;
  private final InstantSource clock;
  private final long leaseSeconds;
  private volatile ClusterClient hub;
  private @Nullable FutureTask<Result> running;
  private long startNanos;
  private StatusCondition ready = notReady("Pending", "waiting for the hub").ready();

  ServiceReportClient(AgentConfig config, Duration interval, InstantSource clock) {
    this.config = config;
    this.clock = clock;
    this.leaseSeconds = interval.multipliedBy(INTERVALS_PER_LEASE).toSeconds() + 1;
    this.hub = new ClusterClient(config.hubKubeconfig());
  }

  AgentConfig config() {
    return config;
  }

  Result exchange(ServiceReport own) throws InterruptedException {
    FutureTask<Result> task = running;
    if (task == null) {
      task = new FutureTask<>(() -> send(own));
      running = task;
      startNanos = System.nanoTime();
      Thread.startVirtualThread(task);
    }
    Result result;
    try {
      result = task.get(MAX_WAIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      result =
          notReady(
              "Pending",
              "cannot update the hub: " + Objects.requireNonNullElse(e.getCause(), e).getMessage());
    } catch (TimeoutException e) {
      if (System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
        return new Result(ready, List.of());
      }
      task.cancel(true);
      hub.close();
      hub = new ClusterClient(config.hubKubeconfig());
      result = notReady("Pending", "cannot update the hub: the request timed out");
    }
    running = null;
    ready = result.ready();
    return result;
  }

  private Result send(ServiceReport own) throws IOException {
    List<ServiceReport> reports =
        hub.poll(ApiKind.SERVICE_REPORT, NAMESPACE, "").stream().map(ServiceReport::new).toList();
    ServiceReport stored =
        reports.stream()
            .filter(report -> report.cluster().equals(own.cluster()))
            .findFirst()
            .orElseThrow(() ->
                new IOException("it has no ServiceReport for this cluster; join with a new token"));
    if (stored.sequence() <= own.sequence()) {
      hub.updateStatus(ApiKind.SERVICE_REPORT, stored.json(), own.status());
    }
    JsonObject lease =
        JsonObject.of(
            "renewTime", Timestamps.micros(clock.instant()), "leaseDurationSeconds", leaseSeconds);
    hub.mergePatch(
        ApiKind.LEASE.path(memberNamespace(own.cluster()), ServiceReport.LEASE),
        JsonObject.of("spec", lease));
    if (!stored.overlapsWith().isEmpty()) {
      return notReady(
          "PodCIDROverlap",
          "this cluster's pod CIDRs overlap with those of %s; it cannot share Services until they are distinct"
              .formatted(String.join(", ", stored.overlapsWith())));
    }
    if (stored.podCidrs().isEmpty()) {
      return notReady(
          "Pending",
          "the hub has not accepted this cluster's pod CIDRs yet; check that the hub and the agent"
              + " are running, or join with --pod-cidr");
    }
    return new Result(StatusCondition.of("Ready", true, "Exported", ""), reports);
  }

  private static Result notReady(String reason, String message) {
    return new Result(StatusCondition.of("Ready", false, reason, message), List.of());
  }

  @Override
  public void close() {
    hub.close();
  }
}
