package kontiki.node.kubelet.plan;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The next actions for one pod. The worker performs them in field order and then computes new ones;
 * stops run in the background.
 *
 * @param stopPod whether to stop all containers and sandboxes
 * @param sandboxAttempt the attempt number of a sandbox to create, or null
 * @param kills the containers to stop
 * @param starts the containers to create and start in the newest sandbox
 * @param crashLoops the backoff states after the starts
 * @param backingOff the containers in restart backoff, with their delays
 * @param requeueAt when to sync again even without an event, or null
 */
public record PodActions(
    boolean stopPod,
    @Nullable Integer sandboxAttempt,
    List<Kill> kills,
    List<Start> starts,
    Map<String, CrashLoopBackoff> crashLoops,
    Map<String, Duration> backingOff,
    @Nullable Instant requeueAt) {

  public PodActions {
    kills = List.copyOf(kills);
    starts = List.copyOf(starts);
    crashLoops = Map.copyOf(crashLoops);
    backingOff = Map.copyOf(backingOff);
  }

  /**
   * A container to stop.
   *
   * @param message the message of the Killing event
   * @param graceSeconds the grace period override, or null to use the pod's
   * @param restart whether the container runs again, whatever its exit code
   */
  public record Kill(
      String containerId,
      String name,
      String message,
      @Nullable Long graceSeconds,
      boolean restart) {
    public Kill(String containerId, String name, String message, @Nullable Long graceSeconds) {
      this(containerId, name, message, graceSeconds, false);
    }
  }

  /** A container to create and start, in the PID namespace of the target ID unless it is null. */
  public record Start(String name, int attempt, @Nullable String target) {
    public Start(String name, int attempt) {
      this(name, attempt, null);
    }
  }

  /** Returns whether there is nothing to do now. */
  public boolean isEmpty() {
    return !stopPod && sandboxAttempt == null && kills.isEmpty() && starts.isEmpty();
  }
}
