package kontiki.base.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * One part of a command that changes the host. It must be safe to run again after an interruption
 * at any point, and after it has finished.
 *
 * @param name in lower case, such as {@code stop-pods}
 * @param effect what it changes or deletes, for {@code --dry-run}
 * @param isParallel whether it runs at the same time as the previous step
 */
public record Step(String name, String effect, Action action, boolean isParallel) {
  /** The work of a step. */
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  public Step(String name, String effect, Action action) {
    this(name, effect, action, false);
  }

  public Step inParallel() {
    return new Step(name, effect, action, true);
  }

  /** Returns a step that also runs {@code next}, if this one succeeds. */
  public Step andThen(Action next) {
    Action both =
        () -> {
          action.run();
          next.run();
        };
    return new Step(name, effect, both, isParallel);
  }

  /** Runs the steps in order, until one fails. Those that run beside it are then interrupted. */
  public static void runAll(List<Step> steps) throws IOException, InterruptedException {
    List<List<Step>> groups = new ArrayList<>();
    for (Step step : steps) {
      if (!step.isParallel || groups.isEmpty()) {
        groups.add(new ArrayList<>());
      }
      groups.getLast().add(step);
    }
    for (List<Step> group : groups) {
      if (group.size() == 1) {
        group.getFirst().action.run();
      } else {
        runTogether(group);
      }
    }
  }

  private static void runTogether(List<Step> steps) throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var finished = new ExecutorCompletionService<Step>(threads);
      for (Step step : steps) {
        var _ =
            finished.submit(() -> {
              step.action.run();
              return step;
            });
      }
      try {
        for (int i = 0; i < steps.size(); i++) {
          var _ = finished.take().get();
        }
      } finally {
        var _ = threads.shutdownNow();
      }
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case null, default -> throw new IOException("a step failed", failed);
      }
    }
  }
}
