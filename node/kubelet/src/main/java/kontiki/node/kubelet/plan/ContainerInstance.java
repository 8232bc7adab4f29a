package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.ContainerUser;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a container as the runtime reports it. A restart creates a new instance with the
 * next attempt number.
 *
 * @param terminationMessagePath the host path of its termination message file, or null if it has
 *     none
 * @param user the identity of its first process, or null if the runtime does not report it
 */
public record ContainerInstance(
    String id,
    String sandboxId,
    String name,
    int attempt,
    State state,
    Times times,
    Exit exit,
    Source source,
    @Nullable String terminationMessagePath,
    @Nullable ContainerUser user) {
  /** When it was created, and when it started and finished, if it has. */
  public record Times(
      Instant createdAt, @Nullable Instant startedAt, @Nullable Instant finishedAt) {}

  /** How it ended. Without an exit, the code is 0. */
  public record Exit(int code, String reason, String message) {}

  /**
   * What it was created from.
   *
   * @param specHash the hash of the spec that it was created from, see {@link ContainerSpecHash}
   */
  public record Source(String image, String imageId, String specHash) {}

  /** The CRI container state. */
  public enum State {
    CREATED,
    RUNNING,
    EXITED,
    UNKNOWN
  }

  public boolean running() {
    return state == State.RUNNING;
  }

  public boolean exited() {
    return state == State.EXITED;
  }

  public boolean succeeded() {
    return exited() && exit.code() == 0;
  }

  /** Returns the finish time, or the creation time if the runtime has lost it. */
  public Instant exitTime() {
    return times.finishedAt() == null ? times.createdAt() : times.finishedAt();
  }

  ContainerInstance asCreated() {
    return new ContainerInstance(
        id,
        sandboxId,
        name,
        attempt,
        State.CREATED,
        new Times(times.createdAt(), null, null),
        exit,
        source,
        terminationMessagePath,
        user);
  }
}
