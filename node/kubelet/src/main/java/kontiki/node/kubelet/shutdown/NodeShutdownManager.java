package kontiki.node.kubelet.shutdown;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import kontiki.base.time.Poller;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.node.PodAdmitHandler;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.plan.PodStatusInputs;
import kontiki.node.kubelet.plan.StaticMirrorCriticalPods;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.settings.ShutdownSettings;
import kontiki.node.kubelet.settings.ShutdownSettings.PriorityGroup;
import kontiki.orchestrator.client.Pods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Terminates pods in priority order when the node shuts down. Thread-safe. */
public final class NodeShutdownManager implements PodAdmitHandler {
  private static final Duration POLL = Duration.ofMillis(100);

  /** How long to wait for the final pod statuses to reach the API server. */
  private static final Duration STATUS_REPORT_TIMEOUT = Duration.ofSeconds(5);

  private static final PodStatusInputs.StatusReason TERMINATION_REASON =
      new PodStatusInputs.StatusReason(
          "Terminated", "Pod was terminated in response to imminent node shutdown.");
  private static final Logger LOG = LoggerFactory.getLogger(NodeShutdownManager.class);

  private final ShutdownSettings settings;
  private final PodWorkers pods;
  private final InstantSource clock;
  private volatile boolean shuttingDown;

  public NodeShutdownManager(ShutdownSettings settings, PodWorkers pods, InstantSource clock) {
    this.settings = settings;
    this.pods = pods;
    this.clock = clock;
  }

  /** Returns why the node rejects pods, or an empty string if it is not shutting down. */
  public String shutdownMessage() {
    return shuttingDown ? "node is shutting down" : "";
  }

  @Override
  public Optional<PodStatusInputs.StatusReason> admissionFailure(Pod pod) {
    return shuttingDown
        ? Optional.of(
            new PodStatusInputs.StatusReason(
                "NodeShutdown", "Pod was rejected as the node is shutting down."))
        : Optional.empty();
  }

  /** If the host is shutting down, terminates all pods and waits at most their grace periods. */
  public void run(HostShutdownDetector detector) {
    if (settings.groups().isEmpty() || !detector.isShuttingDown()) {
      return;
    }
    shuttingDown = true;
    try {
      grouped(settings.groups(), pods.pods().stream().filter(pod -> !Pods.isFinished(pod)).toList())
          .forEach((group, groupPods) -> {
            LOG.info("priority={} pods={} event=shutdown", group.priority(), groupPods.size());
            terminate(groupPods, group.gracePeriod());
          });
      boolean reported =
          await(
              () ->
                  pods.pods().stream()
                      .allMatch(
                          pod -> StaticMirrorCriticalPods.isStatic(pod) || Pods.isFinished(pod)),
              STATUS_REPORT_TIMEOUT);
      LOG.info("event=shutdown-done statusReported={}", reported);
    } catch (CriException failure) {
      LOG.warn("event=shutdown-aborted error={}", failure.toString());
    }
  }

  /** Assigns pods to groups. Pods below the lowest priority go into the lowest group. */
  static Map<PriorityGroup, List<Pod>> grouped(List<PriorityGroup> groups, List<Pod> pods) {
    Map<PriorityGroup, List<Pod>> grouped = new LinkedHashMap<>();
    groups.forEach(group -> grouped.put(group, new ArrayList<>()));
    for (Pod pod : pods) {
      int priority =
          StaticMirrorCriticalPods.isCritical(pod)
              ? Math.max(ShutdownSettings.CRITICAL_PRIORITY, StaticMirrorCriticalPods.priority(pod))
              : StaticMirrorCriticalPods.priority(pod);
      PriorityGroup podGroup =
          groups.reversed().stream()
              .filter(group -> group.priority() <= priority)
              .findFirst()
              .orElse(groups.getFirst());
      grouped.getOrDefault(podGroup, new ArrayList<>()).add(pod);
    }
    return grouped;
  }

  private void terminate(List<Pod> groupPods, Duration timeout) {
    PodKillRequest termination = new PodKillRequest(TERMINATION_REASON, timeout.toSeconds());
    groupPods.forEach(pod -> pods.requestKill(pod.getMetadata().getUid(), termination));
    Predicate<Pod> stopped = pod -> pods.runtimeState(pod.getMetadata().getUid()).isStopped();
    if (!await(() -> groupPods.stream().allMatch(stopped), timeout)) {
      LOG.warn("event=shutdown-grace-period-expired timeMillis={}", timeout.toMillis());
    }
  }

  /** Waits for the condition, and returns whether it held before the timeout. */
  private boolean await(BooleanSupplier condition, Duration timeout) {
    return new Poller(clock, timeout, POLL).tryAwait(condition::getAsBoolean);
  }
}
