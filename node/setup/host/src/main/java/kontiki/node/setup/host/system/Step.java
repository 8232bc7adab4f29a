package kontiki.node.setup.host.system;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import kontiki.base.cli.TextColumns;

/**
 * One part of a command that changes the host. It must be safe to run again after an interruption
 * at any point, and after it has finished.
 *
 * @param name in lower case, such as {@code stop-pods}
 * @param effect what it changes or deletes, for {@code --dry-run}
 */
public record Step(String name, String effect, Action action) {
  /** The work of a step. */
  public interface Action {
    void run() throws IOException, InterruptedException;
  }

  /** Runs the steps in order, until one fails. */
  public static void runAll(List<Step> steps) throws IOException, InterruptedException {
    for (Step step : steps) {
      step.action.run();
    }
  }

  public static void printAll(List<Step> steps, PrintWriter out) {
    out.println("Nothing was changed. Without --dry-run, these steps would run:");
    TextColumns.align(steps.stream().map(step -> List.of(step.name, step.effect)).toList())
        .forEach(line -> out.println("  " + line));
  }
}
