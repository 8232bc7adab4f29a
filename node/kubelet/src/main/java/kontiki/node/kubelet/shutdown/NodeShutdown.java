package kontiki.node.kubelet.shutdown;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import kontiki.node.cri.CriException;
import kontiki.node.kubelet.plan.PodOrigin;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.plan.StatusFacts;
import kontiki.node.kubelet.pod.EarlyEnd;
import kontiki.node.kubelet.pod.NodeGate;
import kontiki.node.kubelet.pod.PodWorkers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Terminates pods in priority order when the node shuts down. Thread-safe. */
public final class NodeShutdown implements NodeGate {
  private static final Duration POLL = Duration.ofMillis(100);

  /** How long to wait for the final pod statuses to reach the API server. */
  private static final Duration TELLING = Duration.ofSeconds(5);

  private static final StatusFacts.Waiting WHY =
      new StatusFacts.Waiting(
          "Terminated", "Pod was terminated in response to imminent node shutdown.");
  private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);

  private final ShutdownSettings settings;
  private final PodWorkers pods;
  private final InstantSource clock;
  private volatile boolean begun;

  public NodeShutdown(ShutdownSettings settings, PodWorkers pods, InstantSource clock) {
    this.settings = settings;
    this.pods = pods;
    this.clock = clock;
  }

  /** Returns why the node rejects pods, or an empty string if it is not shutting down. */
  public String closing() {
    return begun ? "node is shutting down" : "";
  }

  @Override
  public Optional<StatusFacts.Waiting> refusal(Pod pod) {
    return begun
        ? Optional.of(
            new StatusFacts.Waiting(
                "NodeShutdown", "Pod was rejected as the node is shutting down."))
        : Optional.empty();
  }

  /**
   * Terminates all pods if the host is shutting down. Returns when they have stopped or their grace
   * periods have expired.
   */
  public void run(MachineEnd machine) {
    if (settings.groups().isEmpty() || !machine.hasBegun()) {
      return;
    }
    begun = true;
    try {
      settings
          .grouped(pods.pods().stream().filter(pod -> !PodPhase.isOver(pod)).toList())
          .forEach((group, those) -> {
            LOG.info("priority={} pods={} event=shutdown", group.priority(), those.size());
            end(those, group.time());
          });
      boolean told =
          await(
              () ->
                  pods.pods().stream()
                      .allMatch(pod -> PodOrigin.isStatic(pod) || PodPhase.isOver(pod)),
              TELLING);
      LOG.info("event=shutdown-done statusReported={}", told);
    } catch (CriException gone) {
      LOG.warn("event=shutdown-aborted error={}", gone.toString());
    }
  }

  private void end(List<Pod> those, Duration time) {
    EarlyEnd end = new EarlyEnd(WHY, time.toSeconds());
    those.forEach(pod -> pods.end(pod.getMetadata().getUid(), end));
    Predicate<Pod> stopped = pod -> pods.runs(pod.getMetadata().getUid()).stopped();
    if (!await(() -> those.stream().allMatch(stopped), time)) {
      LOG.warn("event=shutdown-grace-period-expired timeMillis={}", time.toMillis());
    }
  }

  private interface Condition {
    boolean holds();
  }

  /** Waits for the condition, and returns whether it held before the timeout. */
  private boolean await(Condition condition, Duration time) {
    Instant deadline = clock.instant().plus(time);
    try {
      while (!condition.holds()) {
        if (clock.instant().isAfter(deadline)) {
          return false;
        }
        Thread.sleep(POLL);
      }
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
