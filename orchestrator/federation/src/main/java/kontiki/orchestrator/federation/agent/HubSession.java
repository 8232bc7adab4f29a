package kontiki.orchestrator.federation.agent;

import static kontiki.orchestrator.federation.api.FederationNames.AGENT;
import static kontiki.orchestrator.federation.api.FederationNames.memberNamespace;
import static kontiki.orchestrator.federation.api.ObjectFields.name;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Timestamps;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.federation.api.ApiKind;
import kontiki.orchestrator.federation.api.ClusterClient;
import kontiki.orchestrator.federation.api.ObjectFields;
import kontiki.orchestrator.federation.api.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's connection to the hub, for one configuration. Each Work is applied on its own thread,
 * so that a slow one delays neither the others nor the heartbeat. A Work that is missing from the
 * hub causes no action. One thread at a time calls {@link #sync}; any thread may close it.
 */
final class HubSession implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HubSession.class);
  private static final int PASSES_PER_PROFILE_REPORT = 12;
  private static final int PASSES_PER_RENEWAL_CHECK = 720;
  private static final int INTERVALS_PER_LEASE = 8;
  private static final long MIN_LEASE_SECONDS = 5;

  private final ClusterClient member;
  private final ClusterClient hub;
  private final AgentConfig config;
  private final InstantSource clock;
  private final long leaseSeconds;
  private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Map<String, WorkReconciler> reconcilers = new HashMap<>();
  private long passes;

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  HubSession(ClusterClient member, AgentConfig config, Duration interval, InstantSource clock) {
    this.member = member;
    this.hub = new ClusterClient(config.hubKubeconfig());
    this.config = config;
    this.clock = clock;
    this.leaseSeconds =
        Math.max(MIN_LEASE_SECONDS, interval.multipliedBy(INTERVALS_PER_LEASE).toSeconds());
  }

  AgentConfig config() {
    return config;
  }

  void sync() {
    String namespace = memberNamespace(config.cluster());
    List<JsonObject> works = hub.poll(ApiKind.WORK, namespace, "");
    reconcilers
        .keySet()
        .retainAll(works.stream().map(ObjectFields::name).collect(Collectors.toSet()));
    for (JsonObject work : works) {
      WorkReconciler reconciler =
          reconcilers.computeIfAbsent(
              name(work), name -> new WorkReconciler(member, name, config.namespaces(), clock));
      start(
          "work/" + name(work),
          () -> hub.updateStatus(ApiKind.WORK, work, reconciler.sync(new Work(work))));
    }
    JsonObject lease =
        JsonObject.of(
            "renewTime", Timestamps.micros(clock.instant()), "leaseDurationSeconds", leaseSeconds);
    hub.mergePatch(ApiKind.LEASE.path(namespace, AGENT), JsonObject.of("spec", lease));
    if (passes % PASSES_PER_PROFILE_REPORT == 0) {
      start("profile", () -> ProfileReporter.report(member, hub, config));
    }
    if (passes % PASSES_PER_RENEWAL_CHECK == 0 && config.needsRenewal(clock.instant())) {
      start(
          "renewal",
          () ->
              member.save(ApiKind.SECRET, AgentCertificateRequester.request(hub, config).secret()));
    }
    passes++;
  }

  /** Starts a task unless it is still running. A later pass retries one that fails. */
  private void start(String name, Task task) {
    if (!running.add(name)) {
      return;
    }
    executor.execute(() -> {
      try {
        task.run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (IOException | RuntimeException e) {
        if (!executor.isShutdown() && !(e instanceof ApiException api && api.isConflict())) {
          LOG.atWarn()
              .setCause(e instanceof IOException || e instanceof ApiException ? null : e)
              .log("event=task-failed task={} error={}", name, e.toString());
        }
      } finally {
        running.remove(name);
      }
    });
  }

  @Override
  public void close() {
    executor.shutdownNow();
    hub.close();
    executor.close();
  }
}
