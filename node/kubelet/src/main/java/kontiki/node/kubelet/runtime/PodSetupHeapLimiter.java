package kontiki.node.kubelet.runtime;

import java.util.List;
import java.util.function.Function;
import kontiki.base.limits.NamespaceBudget;

/**
 * Limits the heap used to build one volume or one container's configuration, and the total for all
 * pods. A task first runs with a small budget. If it exceeds that, it discards its work, waits for
 * one of a few slots, and runs again with the full budget. A namespace holds at most one slot, and
 * small tasks never wait.
 */
public final class PodSetupHeapLimiter {
  public static final long MAX_BYTES = 16 << 20;

  /** The cost of looking up one object, which bounds the number of requests to the API server. */
  public static final int LOOKUP_BYTES = 4096;

  private static final long SMALL_BYTES = 256 << 10;

  private static final int SLOTS = 2;

  /** Shared by the whole process, like the heap. */
  private static final NamespaceBudget LARGE_TASKS =
      new NamespaceBudget(new NamespaceBudget.Limits(MAX_BYTES, SLOTS * MAX_BYTES));

  private final long limit;
  private long used;

  private PodSetupHeapLimiter(long limit) {
    this.limit = limit;
  }

  private static final class BudgetExceededException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Runs a task, which must be safe to repeat up to its last {@link #charge}.
   *
   * @param subject what the task builds, for the error message
   * @throws ContainerConfigException if the task needs more than {@link #MAX_BYTES}
   */
  public static <T> T run(String namespace, String subject, Function<PodSetupHeapLimiter, T> task) {
    try {
      return task.apply(new PodSetupHeapLimiter(SMALL_BYTES));
    } catch (BudgetExceededException large) {
      return runLarge(namespace, subject, task);
    }
  }

  /** Runs a task that must not wait: it fails with this message if the small budget is exceeded. */
  static <T> T runSmall(String tooLarge, Function<PodSetupHeapLimiter, T> task) {
    try {
      return task.apply(new PodSetupHeapLimiter(SMALL_BYTES));
    } catch (BudgetExceededException exceeded) {
      throw new ContainerConfigException(tooLarge);
    }
  }

  private static <T> T runLarge(
      String namespace, String subject, Function<PodSetupHeapLimiter, T> task) {
    try {
      LARGE_TASKS.charge(List.of(namespace), MAX_BYTES);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ContainerConfigException("interrupted while waiting to build " + subject);
    }
    try {
      return task.apply(new PodSetupHeapLimiter(MAX_BYTES));
    } catch (BudgetExceededException tooLarge) {
      throw new ContainerConfigException(
          "%s needs more than %d MiB of data: refer to fewer or smaller objects"
              .formatted(subject, MAX_BYTES >> 20));
    } finally {
      LARGE_TASKS.release(List.of(namespace), MAX_BYTES);
    }
  }

  /** Accounts for memory that the task is about to hold, and aborts it if it is over budget. */
  public void charge(long bytes) {
    used += bytes;
    if (used > limit) {
      throw new BudgetExceededException();
    }
  }

  public long used() {
    return used;
  }
}
